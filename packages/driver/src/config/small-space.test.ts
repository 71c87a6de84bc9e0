// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { resolveDriverConfig, smallSpaceWarnings } from './driver-config.ts';

const MIB = 2 ** 20;

function resolve(
  mebibytes: number,
  sources: Parameters<typeof resolveDriverConfig>[0] = {},
  limitMiB?: number,
  canFreePages = true,
) {
  const world = new SimulatedWorld(1);
  world.host('h').disk.volumeOf('/dev/shm').capacity = mebibytes * MIB;
  world.host('h').disk.volumeOf('/dev/shm').memoryLimitBytes = limitMiB && limitMiB * MIB;
  const { host, files } = world.platform('h');
  const platform = { host: { ...host, canFreePages }, files };
  const config = resolveDriverConfig(sources, platform);
  return { config, warnings: smallSpaceWarnings(config, platform) };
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
    [64, true, 4 * MIB, true, 1],
    [512, true, 32 * MIB, true, 1],
    [768, true, 64 * MIB, true, 0],
    [64, false, MIB, false, 1],
    [1000, false, 8 * MIB, false, 1],
    [1024, false, 64 * MIB, true, 0],
  ])(
    'fit %i MiB: canFreePages=%s',
    (mebibytes, canFreePages, ipcTermBufferLength, termBufferSparseFile, warningCount) => {
      const { config, warnings } = resolve(mebibytes, {}, undefined, canFreePages);
      expect(config).toMatchObject({ ipcTermBufferLength, termBufferSparseFile });
      expect(warnings).toHaveLength(warningCount);
    },
  );

  it('are named after the file system if that is smaller than the part of a limit', () => {
    expect(resolve(512, {}, 2048)).toEqual(resolve(512));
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
    expect(warnings).toEqual([
      expect.stringMatching(/uses smaller defaults: aeron.ipc.term.buffer.length=4m aeron.low\S+=16m$/),
    ]);
  });
});
