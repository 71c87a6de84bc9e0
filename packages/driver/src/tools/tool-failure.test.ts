// SPDX-License-Identifier: Apache-2.0
import { AeronError } from '@aeron/core/internal';
import { TOOL_DIRECTORY, ToolHarness } from '../testing/tool-harness.ts';
import { openCncFile } from './driver-files.ts';
import { adviceFor } from './tool-context.ts';

async function failureOf(harness: ToolHarness, directory = TOOL_DIRECTORY): Promise<string> {
  try {
    await harness.run(openCncFile(harness.context({ directory })));
  } catch (error) {
    const { code, message } = error as AeronError;
    return [`${code}: ${message}`, ...(adviceFor(error as Error, harness.platform, directory) ?? [])].join('\n');
  }
  throw new Error('expected a failure');
}

describe('advice for a failed tool', () => {
  it('explains how to start a driver, and lists directories with driver files', async () => {
    const harness = new ToolHarness();
    expect(await failureOf(harness)).toMatch(
      /^CNC_NOT_READY: CnC file not found: path=\/dev\/shm\/aeron-tools\/cnc\.dat\n.*\n {2}aeronmd -Daeron\.dir=\/dev\/shm\/aeron-tools\n/,
    );
    expect(await failureOf(harness)).not.toContain('Drivers have left files');
    harness.startDriver();
    harness.platform.files.createDirectories('/dev/shm/aeron-empty');
    expect(await failureOf(harness, '/dev/shm/aeron-none')).toMatch(
      /\nOther directories with driver files: \/dev\/shm\/aeron-tools$/,
    );
  });

  it('explains which user has access', async () => {
    const harness = new ToolHarness();
    harness.startDriver();
    for (const path of [TOOL_DIRECTORY, `${TOOL_DIRECTORY}/cnc.dat`]) {
      harness.host.disk.faults.permit(path, 'none');
      expect(await failureOf(harness)).toMatch(/EACCES.*\nThis user has no permission to read the file/);
      harness.host.disk.faults.permit(path, 'read-write');
    }
  });

  it('shows the version of the driver', async () => {
    const harness = new ToolHarness();
    const { cnc } = harness.startDriver();
    const { files } = harness.platform;
    const content = files.read(cnc.path);
    new DataView(content.buffer, content.byteOffset).setInt32(0, 0x010000, true);
    files.write(cnc.path, content);
    expect(await failureOf(harness)).toMatch(
      /^CNC_VERSION: .*file=1\.0\.0.*\nThe driver in this directory runs a different version/,
    );
  });

  it('explains how to replace a corrupt file', async () => {
    const harness = new ToolHarness();
    const { cnc } = harness.startDriver();
    const { files } = harness.platform;
    files.write(cnc.path, files.read(cnc.path).slice(0, 100_000));
    expect(await failureOf(harness)).toMatch(
      /^CNC_CORRUPT: CnC file is truncated.*\n.*\n {2}aeron\.dir\.delete\.on\.start=true$/,
    );
  });

  it('has no advice for other errors, which every command explains alike', () => {
    for (const error of [new AeronError('INVALID_ARGUMENT', 'nonsense'), new TypeError('unforeseen')]) {
      expect(adviceFor(error, new ToolHarness().platform, TOOL_DIRECTORY)).toBeUndefined();
    }
  });
});
