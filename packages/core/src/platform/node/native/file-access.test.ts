// SPDX-License-Identifier: Apache-2.0
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeUnless, itUnless, NOT_POSIX, NOT_ROOT } from '../../../../../../tests/support/skips.ts';
import { savedErrorsPath, saveErrorText } from '../../../counters/distinct-error-log.ts';
import type { Platform } from '../../platform.ts';
import { nodePlatform } from '../node-platform.ts';

const CONTENT = Uint8Array.of(1);
const OTHER_USER = 4242;
const modeOf = (path: string): number => fs.statSync(path).mode & 0o7777;
const rejection = expect.objectContaining({ code: 'FILE_ACCESS', message: expect.stringContaining('symbolic link') });

const WRITERS: Record<string, (platform: Platform, path: string) => void> = {
  write: ({ files }, path) => files.write(path, CONTENT),
  openOrCreate: ({ files }, path) => files.open(path, 'open-or-create').close(),
};
const CREATORS: typeof WRITERS = {
  ...WRITERS,
  create: ({ files }, path) => files.open(path, 'create').close(),
  map: ({ mapper }, path) => mapper.create(path, 4096, { sparse: true }).unmap(),
};
const CHANGERS: typeof WRITERS = {
  ...WRITERS,
  open: ({ files }, path) => files.open(path, 'read-write').close(),
  map: ({ mapper }, path) => mapper.map(path, { access: 'read-write' }).unmap(),
};

describeUnless(NOT_POSIX)('files of the operating system', () => {
  let dir: string;
  let victim: string;

  beforeEach(() => {
    dir = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'aeron-access-')));
    victim = join(dir, 'victim');
    fs.writeFileSync(victim, 'precious');
  });
  afterEach(() => fs.rmSync(dir, { recursive: true }));

  it.each([
    ['owner', 0o2775, 0o600, 0o700],
    ['group', 0o755, 0o660, 0o770],
    [undefined, 0o777, 0o600, 0o700],
    [undefined, 0o2770, 0o660, 0o770],
  ] as const)(
    'get their modes from the access %s and their directory: %#',
    (fileAccess, directoryMode, file, directory) => {
      const platform = nodePlatform(fileAccess && { fileAccess });
      fs.chmodSync(dir, directoryMode);
      platform.files.createDirectories(join(dir, 'a/b'));
      expect(['a', 'a/b'].map((name) => modeOf(join(dir, name)) & 0o777)).toEqual([directory, directory]);
      for (const [name, create] of Object.entries(CREATORS)) {
        create(platform, join(dir, name));
        expect([name, modeOf(join(dir, name))]).toEqual([name, file]);
      }
      if (platform.wakePipes?.create(join(dir, 'pipe'))) {
        expect(modeOf(join(dir, 'pipe'))).toBe(file);
      }
      fs.chmodSync(victim, 0o604);
      platform.files.write(victim, CONTENT);
      expect([modeOf(dir), modeOf(victim)]).toEqual([directoryMode, 0o604]);
    },
  );

  it.each(Object.entries(CHANGERS))(
    'are changed through a link only where no other user can place one: %s',
    (_, change) => {
      const link = join(dir, 'link');
      fs.symlinkSync(victim, link);
      for (const mode of [0o1777, 0o770]) {
        fs.chmodSync(dir, mode);
        expect(() => change(nodePlatform(), link)).toThrow(rejection);
      }
      expect(fs.readFileSync(victim, 'utf8')).toBe('precious');
      fs.chmodSync(dir, 0o755);
      change(nodePlatform(), link);
    },
  );

  itUnless(NOT_ROOT)('are not reached through a link that another user has put in public', () => {
    const { files } = nodePlatform();
    const [own, foreign] = [join(dir, 'own'), join(dir, 'foreign')];
    fs.chmodSync(dir, 0o1777);
    fs.symlinkSync(dir, foreign);
    fs.symlinkSync('foreign', own);
    expect(files.canonical(join(own, 'data'))).toBe(join(dir, 'data'));
    fs.lchownSync(foreign, OTHER_USER, OTHER_USER);
    for (const path of [foreign, join(foreign, 'data'), join(own, 'data')]) {
      expect(() => files.canonical(path)).toThrow(rejection);
      expect(() => files.createDirectories(path)).toThrow(rejection);
    }
  });

  it('never get saved errors if they exist, also as a link that leads nowhere', () => {
    const platform = { ...nodePlatform(), clock: { epochMs: () => 0, nanoTime: () => 0 } };
    const prefix = join(dir, 'driver');
    fs.symlinkSync(victim, savedErrorsPath(prefix, 0));
    fs.symlinkSync(join(dir, 'nowhere'), savedErrorsPath(prefix, 1));
    expect(saveErrorText(platform, prefix, 'errors')).toBe(savedErrorsPath(prefix, 2));
    expect([victim, savedErrorsPath(prefix, 2)].map((path) => fs.readFileSync(path, 'utf8'))).toEqual([
      'precious',
      'errors',
    ]);
  });
});
