// SPDX-License-Identifier: Apache-2.0
/** The built packages in processes whose system behaves unusually, but as documented. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeUnless, itUnless, NOT_LINUX } from '../support/skips.ts';

const NO_GCC = spawnSync('gcc', ['--version']).status === 0 ? undefined : 'the test needs gcc';
const HEADERS = ['errno.h', 'stddef.h', 'sys/syscall.h', 'sys/vfs.h', 'unistd.h'];
const SPAWN_OPTIONS = { cwd: __dirname, encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' } as const;
const root = mkdtempSync(join(tmpdir(), 'aeron-system-calls-'));

jest.setTimeout(300_000);
afterAll(() => rmSync(root, { recursive: true }));

/** Compiles a shared library. */
function compile(source: string): string {
  const path = join(mkdtempSync(join(root, 'library-')), 'library.so');
  const input = ['#define _GNU_SOURCE', ...HEADERS.map((name) => `#include <${name}>`), source].join('\n');
  execFileSync('gcc', ['-shared', '-fPIC', '-x', 'c', '-o', path, '-'], { input });
  return path;
}

/** Runs a function body in a new process. @returns its result, or the message of its error. */
function evaluate(body: string, environment: NodeJS.ProcessEnv = {}): unknown {
  const script = `const core = require('@aeron/core/internal');
    const platform = core.nodePlatform();
    (async () => { ${body} })().catch((error) => error.message).then((result) => console.log(JSON.stringify(result)));`;
  const env = { ...process.env, ...environment };
  return JSON.parse(execFileSync(process.execPath, ['-e', script], { ...SPAWN_OPTIONS, env }));
}

it('process.exit ends a process that has just mapped a large file', () => {
  for (let run = 0; run < 5; run++) {
    const args = [join(__dirname, 'programs', 'exit-after-mapping.mjs'), mkdtempSync(join(root, 'exit-'))];
    expect(spawnSync(process.execPath, args, SPAWN_OPTIONS)).toMatchObject({ status: 7, stderr: '' });
  }
});

describe.each(['--max-old-space-size=2000', '--max-old-space-size-percentage=75'])('with %s', (option) => {
  const isKnown = process.allowedNodeEnvironmentFlags.has(option);
  itUnless(isKnown ? undefined : 'Node lacks the option')('a thread keeps its own heap limit', () => {
    const path = join(root, 'heap.cjs');
    const thread =
      "require('worker_threads').parentPort.postMessage(require('v8').getHeapStatistics().heap_size_limit)";
    const body = `require('fs').writeFileSync(${JSON.stringify(path)}, ${JSON.stringify(thread)});
      return new Promise((done) => platform.threads.spawn('a', ${JSON.stringify(path)}, null, 384).onMessage(done));`;
    const expected = evaluate(body);
    expect(expected).toBeGreaterThan(384 * 1024 ** 2);
    expect(evaluate(body, { NODE_OPTIONS: option })).toBe(expected);
  });
});

describeUnless(NOT_LINUX ?? NO_GCC)('on Linux', () => {
  const withStatfs = (change: string) => ({
    LD_PRELOAD: compile(`int statfs64(const char *path, struct statfs64 *info) {
      int result = syscall(SYS_statfs, path, info); ${change}; return result; }
      int statfs(const char *path, struct statfs *info) { return statfs64(path, (struct statfs64 *)info); }`),
  });

  it('space is not counted in the transfer size, which is 1 MiB on virtiofs', () => {
    const { blocks, bsize } = statfsSync('/dev/shm');
    const total = evaluate("return platform.files.totalSpace('/dev/shm')", withStatfs('info->f_bsize = 1 << 20'));
    expect(total).toBe(blocks * bsize);
  });

  it('a tmpfs without a size limit is not full', () => {
    const environment = withStatfs('info->f_blocks = info->f_bfree = info->f_bavail = 0');
    expect(evaluate("return platform.files.usableSpace('/dev/shm')", environment)).toBeGreaterThan(0);
  });

  it('an ancestor directory that cannot be synced is skipped', () => {
    expect(evaluate("core.syncParentDirectories(platform.files, '/proc/fs/a'); return 'done'")).toBe('done');
  });

  it.each([
    ['works', 'return syscall(SYS_madvise, address, length, advice)', true],
    ['is missing, as in gVisor', 'errno = ENOSYS; return -1', false],
    ['does nothing, as in QEMU', 'return 0', false],
  ])('the platform notices whether MADV_REMOVE %s', (_, statement, canFreePages) => {
    const LD_PRELOAD = compile(`int madvise(void *address, size_t length, int advice) {
      if (advice == 9) { ${statement}; } return syscall(SYS_madvise, address, length, advice); }`);
    expect(evaluate('return platform.host.canFreePages', { LD_PRELOAD })).toBe(canFreePages);
  });

  it('the error in a sandbox without netlink names AF_NETLINK', () => {
    const LD_PRELOAD = compile('int getifaddrs(void *list) { errno = EAFNOSUPPORT; return -1; }');
    expect(evaluate('return platform.datagrams.interfaces()', { LD_PRELOAD })).toContain('AF_NETLINK');
  });

  itUnless(process.arch === 'x64' ? undefined : 'the test needs x64')('int64 survives -ffast-math', () => {
    const library = compile('void enable(void) { __builtin_ia32_ldmxcsr(__builtin_ia32_stmxcsr() | 0x8040); }');
    const body = `require('koffi').load('${library}').func('void enable()')();
      const buffer = core.AtomicBuffer.allocate(16);
      return [0, 1, 2 ** 32, 2 ** 40 + 5, -1].map((value) => {
        buffer.putBigInt64(0, BigInt(value));
        buffer.putInt64(8, value);
        return [buffer.getInt64(0), buffer.getInt64Volatile(0), Number(buffer.getBigInt64(8))];
      });`;
    expect(evaluate(body)).toEqual([0, 1, 2 ** 32, 2 ** 40 + 5, -1].map((value) => [value, value, value]));
  });

  it.each([
    ["files.read('/proc/fs')", '/proc/fs'],
    ["files.syncDirectory('/proc/fs')", '/proc/fs'],
    ["files.open('/proc/fs', 'read').read(0, new Uint8Array(1), 0, 1)", '/proc/fs'],
    ["files.open('/proc/version', 'read').write(0, new Uint8Array(1), 0, 1)", '/proc/version'],
    ["files.open('/proc/version', 'read').truncate(0)", '/proc/version'],
    ["files.open('/proc/version', 'read').syncData()", '/proc/version'],
    [
      "const sync = files.startDirectorySync('/proc/fs'); await new Promise((done) => files.onSyncEnd(done)); throw sync.error",
      '/proc/fs',
    ],
  ])('the error of %s names the path', (call, path) => {
    expect(evaluate(`const { files } = platform; ${call}`)).toMatch(new RegExp(`^E[A-Z]+: .*'${path}'$`));
  });
});
