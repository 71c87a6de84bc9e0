// SPDX-License-Identifier: Apache-2.0
/** The modes of all files that a member and a stand-alone driver create. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { freeAddress } from '../support/ports.ts';
import { describeUnless, NOT_LINUX } from '../support/skips.ts';
import { PROGRAMS, withFixture } from '../support/system-fixture.ts';

jest.setTimeout(120_000);

const AERON_KEY = join(__dirname, '../../packages/driver/dist/bin/aeron-key.js');
const modeOf = (path: string): string => (statSync(path).mode & 0o7777).toString(8);
const namesIn = (directory: string): string[] => readdirSync(directory, { recursive: true, encoding: 'utf8' });

describeUnless(NOT_LINUX)('new files', () => {
  it.each([
    ['its user by default', {}, ['600', '700']],
    [
      'its group with one setting, also from threads of their own',
      { AERON_FILE_ACCESS: 'group', AERON_THREADING_MODE: 'DEDICATED', AERON_ARCHIVE_THREADING_MODE: 'DEDICATED' },
      ['660', '2770'],
    ],
  ])('of a member are for %s, and an existing directory keeps its mode', async (_, environment, modes) => {
    await withFixture(async (fixture) => {
      const directory = fixture.createDirectory();
      mkdirSync(join(directory, 'driver'));
      chmodSync(join(directory, 'driver'), 0o751);
      const args = [directory, await freeAddress()];
      const { ended } = fixture.start(join(PROGRAMS, 'write-files.mjs'), args, {
        env: { ...process.env, ...environment },
      });
      expect(await ended).toMatchObject({ signal: 'SIGKILL' });
      const names = namesIn(directory);
      expect(names).toEqual(
        expect.arrayContaining(['data/archive/0-0.rec', 'data/cluster/recording.log', 'driver/cnc.dat']),
      );
      const others = names
        .map((name) => [name, modeOf(join(directory, name))])
        .filter(([, mode = '']) => !modes.includes(mode));
      expect(others).toEqual([['driver', '751']]);
    });
  });

  it('of aeronmd are private, with or without keys', async () => {
    await withFixture(async (fixture) => {
      const [open, secret] = [fixture.newDirectory(), fixture.newDirectory()];
      execFileSync(process.execPath, [AERON_KEY, 'new', 'a.key', '--role', 'member', '--peers', 'peers.txt'], {
        cwd: fixture.directory,
      });
      const keys = {
        'aeron.security.key.file': join(fixture.directory, 'a.key'),
        'aeron.security.peers.file': join(fixture.directory, 'peers.txt'),
      };
      await Promise.all([fixture.startDriver(open), fixture.startDriver(secret, keys)]);
      const paths = [join(open, 'cnc.dat'), secret, join(secret, 'cnc.dat')];
      expect(paths.map(modeOf)).toEqual(['600', '700', '600']);
    });
  });
});
