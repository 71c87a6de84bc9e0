// SPDX-License-Identifier: Apache-2.0
import { AeronError } from '@aeron/core/internal';
import { TOOL_DIRECTORY, ToolHarness } from '../testing/tool-harness.ts';
import { openCncFile } from './driver-files.ts';
import { failureLines } from './tool-call.ts';

async function failureOf(harness: ToolHarness, directory = TOOL_DIRECTORY): Promise<string> {
  try {
    await harness.run(openCncFile(harness.call({ directory })));
  } catch (error) {
    return failureLines(error, harness.platform, directory).join('\n');
  }
  throw new Error('expected a failure');
}

describe('advice for a failed tool', () => {
  it('explains how to start a driver, and lists directories with driver files', async () => {
    const harness = new ToolHarness();
    expect(await failureOf(harness)).toMatch(
      /^CNC_NOT_READY: no CnC file: path=\/dev\/shm\/aeron-tools\/cnc\.dat\n.*\n {2}aeronmd -Daeron\.dir=\/dev\/shm\/aeron-tools\n/,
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
      expect(await failureOf(harness)).toMatch(/EACCES.*\nThis user has no access to the file/);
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
      /^CNC_VERSION: .*file=1\.0\.0.*\nThe driver of this directory has another version/,
    );
  });

  it('explains how to replace a damaged file', async () => {
    const harness = new ToolHarness();
    const { cnc } = harness.startDriver();
    const { files } = harness.platform;
    files.write(cnc.path, files.read(cnc.path).slice(0, 100_000));
    expect(await failureOf(harness)).toMatch(
      /^CNC_CORRUPT: CnC file is truncated.*\n.*\n {2}aeron\.dir\.delete\.on\.start=true$/,
    );
  });

  it('refers to --help if the arguments are invalid', () => {
    const error = new AeronError('INVALID_ARGUMENT', 'nonsense');
    expect(failureLines(error, new ToolHarness().platform, undefined)).toEqual([
      'INVALID_ARGUMENT: nonsense',
      '--help shows what is expected.',
    ]);
  });

  it('shows the stack of an unexpected error', () => {
    const lines = failureLines(new TypeError('unforeseen'), new ToolHarness().platform, TOOL_DIRECTORY);
    expect(lines.join('\n')).toMatch(/^TypeError: unforeseen\n {4}at /);
  });
});
