// SPDX-License-Identifier: Apache-2.0
/** The tools of both implementations without a driver, and when they terminate one. */
import { spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freshDirectory } from '../support/driver-directories.ts';
import { peerArguments } from '../support/reference-jar.ts';
import { failureOf, ownTool, referenceTool } from '../support/reference-tools.ts';
import { REFERENCE_VERSIONS } from '../support/reference-versions.ts';
import { Setting } from '../support/setting.ts';
import { eventually } from '../support/wait.ts';

jest.setTimeout(120_000);

describe.each(REFERENCE_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  it('loss-stat fails like the reference without a report', async () => {
    const directory = freshDirectory();
    const theirs = await failureOf(referenceTool(version, directory, ['LossStat']));
    const ours = await failureOf(ownTool(directory, ['loss-stat']));
    expect(ours.code).toBe(theirs.code);
    expect(ours.stderr).toContain(theirs.stderr);
  });

  it("the reference's DriverTool terminates our driver", async () => {
    const setting = new Setting(version);
    try {
      const { directory } = await setting.driver('aeronmd', {
        'aeron.driver.termination.validator': 'io.aeron.driver.DefaultAllowTerminationValidator',
      });
      await referenceTool(version, directory, ['DriverTool', 'terminate']);
      await eventually('driver gone', () => !existsSync(directory));
    } finally {
      await setting.close();
    }
  });

  it('driver-tool terminates a driver of the reference', async () => {
    const directory = freshDirectory();
    const java = spawn(
      'java',
      [
        ...peerArguments(version).slice(0, -1),
        `-Daeron.dir=${directory}`,
        '-Daeron.driver.termination.validator=io.aeron.driver.DefaultAllowTerminationValidator',
        'io.aeron.driver.MediaDriver',
      ],
      { stdio: 'ignore' },
    );
    const ended = new Promise((resolve) => java.once('exit', resolve));
    try {
      await eventually('the driver', () => existsSync(join(directory, 'cnc.dat')));
      expect(await ownTool(directory, ['driver-tool', 'pid', '-t', '10000'])).toBe(`${java.pid}\n`);
      await ownTool(directory, ['driver-tool', 'terminate']);
      expect(await ended).toBe(0);
    } finally {
      java.kill('SIGKILL');
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
