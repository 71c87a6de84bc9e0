// SPDX-License-Identifier: Apache-2.0
import { CommandId } from '@aeron/codecs/internal';
import { formatDateTime, formatTime } from '@aeron/core/internal';
import { type TestDriverFiles, TOOL_DIRECTORY, ToolHarness } from '../testing/tool-harness.ts';
import { driverTool } from './driver-tool.ts';

let harness: ToolHarness;
let driver: TestDriverFiles;
beforeEach(() => {
  harness = new ToolHarness();
  driver = harness.startDriver();
});

/** Type ids of the commands that have arrived. */
function received(): number[] {
  const ids: number[] = [];
  driver.toDriver.read((typeId) => {
    ids.push(typeId);
  }, 10);
  return ids;
}

describe('driver-tool', () => {
  it('shows the driver, its start time and its heartbeat', async () => {
    const startMs = driver.cnc.startTimestampMs;
    harness.world.step(3000e6);
    driver.heartbeat();
    harness.world.step(1000e6);
    const nowMs = harness.platform.clock.epochMs();
    expect((await harness.textOf(driverTool(harness.context(), 'describe'))).split('\n')).toEqual([
      `Command \`n Control file: ${TOOL_DIRECTORY}/cnc.dat`,
      `Version: 512, PID: ${driver.cnc.pid}`,
      `${formatTime(nowMs)} (start: ${formatDateTime(startMs)}, activity: ${formatDateTime(nowMs - 1000)})`,
      '',
    ]);
  });

  it('prints only the process id', async () => {
    expect(await harness.textOf(driverTool(harness.context(), 'pid'))).toBe(`${driver.cnc.pid}\n`);
  });

  it('requests termination, without output', async () => {
    expect(await harness.textOf(driverTool(harness.context(), 'terminate'))).toBe('');
    expect(received()).toEqual([CommandId.TERMINATE_DRIVER]);
  });

  it('does not request the termination of a driver that is not running', async () => {
    harness.world.step(10_001e6);
    const text = harness.textOf(driverTool(harness.context(), 'terminate'));
    await expect(text).rejects.toMatchObject({ code: 'DRIVER_TIMEOUT' });
    expect(received()).toEqual([]);
  });

  it('fails for `alive` if the driver is not running', async () => {
    const alive = () => harness.textOf(driverTool(harness.context(), 'alive'));
    expect(await alive()).toBe(await harness.textOf(driverTool(harness.context(), 'describe')));
    harness.world.step(10_001e6);
    await expect(alive()).rejects.toMatchObject({ code: 'DRIVER_TIMEOUT' });
  });

  it('shows the details of a driver that is not running', async () => {
    driver.toDriver.putConsumerHeartbeatTimeMs(-1);
    const text = await harness.textOf(driverTool(harness.context(), 'describe'));
    expect(text).toContain(`activity: ${formatDateTime(-1)})`);
  });

  it('prints JSON', async () => {
    const { pid, startTimestampMs } = driver.cnc;
    const responses = [];
    for (const task of ['pid', 'terminate', 'describe'] as const) {
      responses.push(JSON.parse(await harness.textOf(driverTool(harness.context({ json: true }), task))));
    }
    const info = { path: `${TOOL_DIRECTORY}/cnc.dat`, cncVersion: '0.2.0', pid, startTimestampMs };
    expect(responses).toEqual([{ pid }, { pid, terminationRequested: true }, expect.objectContaining(info)]);
  });
});
