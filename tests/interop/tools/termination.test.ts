// SPDX-License-Identifier: Apache-2.0
/** The tools of both implementations without a driver, and when they terminate one. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Subprocess } from '../../support/child.ts';
import { freshDirectory } from '../support/driver-directories.ts';
import { InteropFixture } from '../support/fixture.ts';
import { peerArguments } from '../support/java-jar.ts';
import { failureOf, javaTool, ownTool } from '../support/java-tools.ts';
import { JAVA_AERON_VERSIONS } from '../support/java-versions.ts';
import { eventually } from '../support/wait.ts';

jest.setTimeout(120_000);

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  it('loss-stat fails like Java Aeron without a report @weekly', async () => {
    const directory = freshDirectory();
    const theirs = await failureOf(javaTool(version, directory, ['LossStat']));
    const ours = await failureOf(ownTool(directory, ['loss-stat']));
    expect(ours.code).toBe(theirs.code);
    expect(ours.stderr).toContain(theirs.stderr);
  });

  it('the Java DriverTool terminates our driver', async () => {
    const setting = new InteropFixture(version);
    try {
      const { directory } = await setting.driver('aeronmd', {
        'aeron.driver.termination.validator': 'io.aeron.driver.DefaultAllowTerminationValidator',
      });
      await javaTool(version, directory, ['DriverTool', 'terminate']);
      await eventually('driver gone', () => !existsSync(directory));
    } finally {
      await setting.close();
    }
  });

  it('driver-tool terminates a Java driver', async () => {
    const directory = freshDirectory();
    const java = new Subprocess(
      'java',
      [
        ...peerArguments(version).slice(0, -1),
        `-Daeron.dir=${directory}`,
        '-Daeron.driver.termination.validator=io.aeron.driver.DefaultAllowTerminationValidator',
        'io.aeron.driver.MediaDriver',
      ],
      { stdio: 'ignore' },
    );
    try {
      await eventually('the driver', () => existsSync(join(directory, 'cnc.dat')));
      expect(await ownTool(directory, ['driver-tool', 'pid', '-t', '10000'])).toBe(`${java.pid}\n`);
      await ownTool(directory, ['driver-tool', 'terminate']);
      expect(await java.exited).toMatchObject({ code: 0 });
    } finally {
      java.signal('SIGKILL');
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
