// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { resolveDriverConfig, smallSpaceWarnings } from './driver-config.ts';

const MIB = 2 ** 20;

function resolve(mebibytes: number, sources: Parameters<typeof resolveDriverConfig>[0] = {}, limitMiB?: number) {
  const world = new SimulatedWorld(1);
  world.host('h').disk.volumeOf('/dev/shm').capacity = mebibytes * MIB;
  world.host('h').disk.volumeOf('/dev/shm').memoryLimitBytes = limitMiB && limitMiB * MIB;
  const config = resolveDriverConfig(sources, world.platform('h'));
  return { config, warnings: smallSpaceWarnings(config, world.platform('h').files) };
}

describe('defaults under a memory limit', () => {
  it('are the usual ones with 2 GiB', () => {
    expect(resolve(6000, {}, 2048)).toEqual(resolve(6000));
  });

  it('keep logs sparse under a low limit, which the warning names', () => {
    const { config, warnings } = resolve(6000, {}, 300);
    expect(config).toMatchObject({ ipcTermBufferLength: 8 * MIB, termBufferSparseFile: true });
    expect(warnings).toEqual([expect.stringContaining('memoryLimit=300m')]);
  });

  it('have short terms if logs are not sparse', () => {
    const { config } = resolve(6000, { options: { termBufferSparseFile: false } }, 2048);
    expect(config.ipcTermBufferLength).toBe(8 * MIB);
  });
});

describe('defaults on a small file system', () => {
  it.each([
    [64, MIB, false, 1],
    [1000, 8 * MIB, false, 1],
    [1024, 64 * MIB, true, 0],
  ])('fit %i MiB', (mebibytes, ipcTermBufferLength, termBufferSparseFile, warningCount) => {
    const { config, warnings } = resolve(mebibytes);
    expect(config).toMatchObject({ ipcTermBufferLength, termBufferSparseFile });
    expect(warnings).toHaveLength(warningCount);
  });

  it('never replace what the user has set, even to the usual default', () => {
    const { config, warnings } = resolve(64, {
      options: { termBufferSparseFile: true },
      environment: { AERON_TERM_BUFFER_LENGTH: '16m' },
      properties: { 'aeron.counters.buffer.length': '8m' },
    });
    expect(config).toMatchObject({
      termBufferSparseFile: true,
      publicationTermBufferLength: 16 * MIB,
      counterValuesBufferLength: 8 * MIB,
    });
    expect(warnings).toEqual([expect.stringMatching(/uses aeron.ipc.term.buffer.length=1m aeron.low\S+=6m$/)]);
  });
});
