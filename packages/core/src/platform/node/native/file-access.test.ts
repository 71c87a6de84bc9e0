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
const refusal = expect.objectContaining({ code: 'FILE_ACCESS', message: expect.stringContaining('symbolic link') });

const WRITERS: Record<string, (platform: Platform, path: string) => void> = {
  write: ({ files }, path) => files.write(path, CONTENT),
  append: ({ files }, path) => files.append(path, CONTENT),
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
  let folder: string;
  let victim: string;

  beforeEach(() => {
    folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'aeron-access-')));
    victim = join(folder, 'victim');
    fs.writeFileSync(victim, 'precious');
  });
  afterEach(() => fs.rmSync(folder, { recursive: true }));

  it.each([
    ['owner', 0o2775, 0o600, 0o700],
    ['group', 0o755, 0o660, 0o770],
    [undefined, 0o777, 0o600, 0o700],
    [undefined, 0o2770, 0o660, 0o770],
  ] as const)(
    'get their modes from the access %s and their directory: %#',
    (fileAccess, folderMode, file, directory) => {
      const platform = nodePlatform(fileAccess && { fileAccess });
      fs.chmodSync(folder, folderMode);
      platform.files.createDirectories(join(folder, 'a/b'));
      expect(['a', 'a/b'].map((name) => modeOf(join(folder, name)) & 0o777)).toEqual([directory, directory]);
      for (const [name, create] of Object.entries(CREATORS)) {
        create(platform, join(folder, name));
        expect([name, modeOf(join(folder, name))]).toEqual([name, file]);
      }
      if (platform.wakePipes?.create(join(folder, 'pipe'))) {
        expect(modeOf(join(folder, 'pipe'))).toBe(file);
      }
      fs.chmodSync(victim, 0o604);
      platform.files.write(victim, CONTENT);
      expect([modeOf(folder), modeOf(victim)]).toEqual([folderMode, 0o604]);
    },
  );

  it.each(Object.entries(CHANGERS))(
    'are changed through a link only where no other user can place one: %s',
    (_, change) => {
      const link = join(folder, 'link');
      fs.symlinkSync(victim, link);
      for (const mode of [0o1777, 0o770]) {
        fs.chmodSync(folder, mode);
        expect(() => change(nodePlatform(), link)).toThrow(refusal);
      }
      expect(fs.readFileSync(victim, 'utf8')).toBe('precious');
      fs.chmodSync(folder, 0o755);
      change(nodePlatform(), link);
    },
  );

  itUnless(NOT_ROOT)('are not reached through a link that another user has put in public', () => {
    const { files } = nodePlatform();
    const [own, foreign] = [join(folder, 'own'), join(folder, 'foreign')];
    fs.chmodSync(folder, 0o1777);
    fs.symlinkSync(folder, foreign);
    fs.symlinkSync('foreign', own);
    expect(files.canonical(join(own, 'data'))).toBe(join(folder, 'data'));
    fs.lchownSync(foreign, OTHER_USER, OTHER_USER);
    for (const path of [foreign, join(foreign, 'data'), join(own, 'data')]) {
      expect(() => files.canonical(path)).toThrow(refusal);
      expect(() => files.createDirectories(path)).toThrow(refusal);
    }
  });

  it('never get saved errors if they exist, also as a link that leads nowhere', () => {
    const platform = { ...nodePlatform(), clock: { epochMs: () => 0, nanoTime: () => 0 } };
    const prefix = join(folder, 'driver');
    fs.symlinkSync(victim, savedErrorsPath(prefix, 0));
    fs.symlinkSync(join(folder, 'nowhere'), savedErrorsPath(prefix, 1));
    expect(saveErrorText(platform, prefix, 'errors')).toBe(savedErrorsPath(prefix, 2));
    expect([victim, savedErrorsPath(prefix, 2)].map((path) => fs.readFileSync(path, 'utf8'))).toEqual([
      'precious',
      'errors',
    ]);
  });
});
