// SPDX-License-Identifier: Apache-2.0
/**
 * What a developer encounters on a Mac, under the emulation in tests/platforms/macos. The weekly run also runs `npm
 * start` and `npm test` there, with the network and the user of a Mac.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { prepareMacEmulation } from '../platforms/macos/emulation.ts';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { describeUnless, NOT_LINUX } from '../support/skips.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

jest.setTimeout(300_000);

const ROOT = join(__dirname, '../..');
const NO_GCC = spawnSync('gcc', ['--version']).status === 0 ? undefined : 'the test needs gcc';
const asOptions = (settings: object): string[] => Object.entries(settings).map(([name, value]) => `-D${name}=${value}`);

describeUnless(NOT_LINUX ?? NO_GCC)('on an emulated Mac', () => {
  const children: Child[] = [];
  let directory: string;
  let env: NodeJS.ProcessEnv;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'aeron-mac-'));
    symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
    env = { ...process.env, ...prepareMacEmulation(join(ROOT, 'tests/platforms/macos'), directory), TMPDIR: directory };
  });

  afterEach(async () => {
    for (const child of children.splice(0).reverse()) {
      await child.kill('SIGTERM');
    }
    rmSync(directory, { recursive: true, force: true });
  });

  function start(program: string, ...args: string[]): Child {
    children.push(new Child(program, args, { cwd: directory, env }));
    return children.at(-1) as Child;
  }

  const bin = (name: string, program: string): string => join(ROOT, 'packages', name, 'dist/bin', `${program}.js`);

  function save(name: string, text: string): string {
    writeFileSync(join(directory, name), text);
    return name;
  }

  it('the platform falls back from each facility of Linux', async () => {
    const program = `import { nodePlatform } from '@aeron/core/internal';
const { datagrams, files, host, wakePipes } = nodePlatform({ datagrams: { transport: 'auto' } });
const file = files.open('file', 'create');
file.allocate(70_000);
file.write(1, new Uint8Array(65_536).fill(1), 0, 65_536);
console.log(JSON.stringify({
  ...host,
  environment: undefined,
  transport: datagrams.constructor.name,
  hasWakePipes: wakePipes !== undefined,
  memoryLimit: files.memoryLimit('.') ?? null,
  scheduler: host.watchThread().times().scheduler ?? null,
  isInterrupted: host.runWithTimeout(50, () => { for (;;); }) === undefined,
  bytes: [file.length(), files.read('file').reduce((sum, byte) => sum + byte)],
}));`;
    const child = start(save('platform.mjs', program));
    expect(JSON.parse((await child.ended).stdout || JSON.stringify(child.output))).toMatchObject({
      operatingSystem: 'darwin',
      entryScriptName: 'platform.mjs',
      pageSize: 16_384,
      hasSharedMemoryDirectory: false,
      canFreePages: false,
      bootId: expect.stringMatching(/^[\da-f-]{36}$/),
      threadId: child.pid,
      pidNamespace: 0,
      transport: expect.stringMatching(/dgram/i),
      hasWakePipes: false,
      memoryLimit: null,
      scheduler: null,
      isInterrupted: true,
      bytes: [70_000, 65_536],
    });
  });

  it('a subscriber survives a system sleep, even if it wakes before its driver', async () => {
    const driver = start(bin('driver', 'aeronmd'), ...asOptions(SHORT_TIMEOUTS.client));
    await driver.untilPrinted(/STARTED/);
    const program = `import { Aeron } from '@aeron/client';
const aeron = await Aeron.connect();
const subscription = await aeron.addSubscription('aeron:ipc', 1);
const publication = await aeron.addPublication('aeron:ipc?term-length=64k', 1);
process.stdin.once('data', () => aeron.addCounter(1001, 'awake').then(() => publication.offerAsync('after')));
console.log('subscribed');
for await (const message of subscription) console.log(message.text());`;
    const subscriber = start(save('subscribe.mjs', program));
    await subscriber.untilPrinted(/subscribed/);
    // The monotonic clock of macOS counts a sleep, so it looks as if all processes were suspended together.
    driver.signal('SIGSTOP');
    subscriber.signal('SIGSTOP');
    await delay(SHORT_TIMEOUT_MS + 1000);
    subscriber.signal('SIGCONT');
    driver.signal('SIGCONT');
    subscriber.process.stdin?.write('\n');
    await subscriber.untilPrinted(/after/);
  });

  it('a server that was killed starts again without waiting for its mark files', async () => {
    const program = `import { serve } from '@aeron/topics';
await serve({ self: '${await freeAddress()}' });
console.log('serving');`;
    for (const run of ['first', 'second']) {
      const server = start(save('serve.mjs', program));
      await server.untilPrinted(/serving/);
      await server.kill('SIGKILL');
      expect([run, server.output]).toEqual([run, expect.not.stringContaining('waiting to check whether')]);
    }
  });

  it('a service may block for longer than the liveness timeout, and aeron-view finds its cluster', async () => {
    const service = `export const createService = () => ({
  onStart() {},
  onRoleChange() {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${SHORT_TIMEOUT_MS + 2000});
    console.log('the service continues');
  },
  onSessionMessage() {},
  *onTakeSnapshot() {},
});`;
    const port = (await freeAddress()).split(':')[1];
    const args = ['dev', '--nodes=1', `--base-port=${port}`, ...asOptions(SHORT_TIMEOUTS.client)];
    const cluster = start(bin('cluster', 'aeron-cluster'), ...args, `./${save('service.mjs', service)}`);
    await cluster.untilPrinted(/the service continues/);
    const view = start(bin('view', 'aeron-view'), '--port=0');
    await view.untilPrinted(/http:\S+\s/);
    await until(
      async () => {
        const response = await fetch(`${/http:\S+/.exec(view.output)?.[0]}drivers`);
        const drivers = (await response.json()) as { members: unknown[] }[];
        return drivers.some(({ members }) => members.length === 1);
      },
      () => `the member: ${cluster.output}`,
    );
    expect(cluster.isRunning).toBe(true);
    expect(cluster.output).not.toMatch(/CLIENT_TIMEOUT|CONDUCTOR_SERVICE_TIMEOUT/);
  });
});
