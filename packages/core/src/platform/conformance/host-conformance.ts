// SPDX-License-Identifier: Apache-2.0
/** Requirements for every implementation of the host, clock and diagnostics APIs. */
import { eventually, type MakeSubject, withSubject } from './subjects.ts';

// Requirements for every implementation of the host, names and threads APIs.

const NS_PER_MS = 1_000_000;

/** Tests the properties of the host, process ids and random numbers. */
export function hostConformance(name: string, make: MakeSubject): void {
  describe(`host: ${name}`, () => {
    const test = withSubject(make);

    test('reports whether a process is alive', ({ platform: { host } }) => {
      expect(host.isProcessAlive(host.pid)).toBe(true);
      for (const pid of [0, -1, 1.5, Number.NaN, 2 ** 31 - 1]) {
        expect(host.isProcessAlive(pid)).toBe(false);
      }
    });

    test('has an id of the calling thread that is valid in its PID namespace', ({ platform: { host } }) => {
      expect(host.isProcessAlive(host.threadId)).toBe(true);
      expect(Number.isSafeInteger(host.pidNamespace) && host.pidNamespace >= 0).toBe(true);
    });

    test('interrupts a pattern that backtracks, and passes on other results and errors', ({ platform: { host } }) => {
      expect(host.runWithTimeout(20, () => /^(a+)+$/.test(`${'a'.repeat(60)}!`))).toBeUndefined();
      expect(host.runWithTimeout(10_000, () => undefined)).toEqual({ result: undefined });
      expect(() => host.runWithTimeout(10_000, () => JSON.parse('{'))).toThrow('JSON');
    });

    test('generates random int32 values', ({ platform: { host } }) => {
      const values = Array.from({ length: 200 }, () => host.randomInt32());
      expect(values.every((value) => value === (value | 0))).toBe(true);
      expect(new Set(values).size).toBeGreaterThan(190);
      expect(values.some((value) => value < 0) && values.some((value) => value > 0)).toBe(true);
    });

    test('returns shared memory by its name', ({ platform: { host } }) => {
      const name = `conformance-${host.randomInt32()}`;
      expect(host.sharedMemory(name)).toBeUndefined();
      const memory = new SharedArrayBuffer(8);
      host.publishSharedMemory(name, memory);
      const found = host.sharedMemory(name);
      new Uint8Array(memory)[3] = 7;
      expect(found === undefined ? undefined : new Uint8Array(found)[3]).toBe(7);
    });

    test('describes its machine', ({ platform: { host, files } }) => {
      expect(host.pageSize & (host.pageSize - 1)).toBe(0);
      expect(host.pageSize).toBeGreaterThanOrEqual(4096);
      expect(host.userName).not.toBe('');
      expect(host.hostName).not.toBe('');
      expect(host.bootId).not.toBe('');
      expect(files.kind(host.temporaryDirectory)).toBe('directory');
      const isLinux = host.operatingSystem === 'linux';
      expect(host.hasSharedMemoryDirectory).toBe(isLinux && files.kind('/dev/shm') === 'directory');
    });
  });
}

/** Tests DNS lookups. `localhost` must resolve to a loopback address, and names under `.invalid` must fail. */
export function namesConformance(name: string, make: MakeSubject): void {
  describe(`names: ${name}`, () => {
    const test = withSubject(make);

    test('resolves the name of this host', async (subject) => {
      const lookup = subject.platform.dns.lookup('localhost');
      expect(lookup.state).toBe('pending');
      await eventually(subject, 'lookup completes', () => lookup.state !== 'pending');
      expect(lookup.state).toBe('resolved');
      const [first] = lookup.addresses;
      expect(['127.0.0.1', '::1']).toContain(first?.address);
      expect(first?.family).toBe(first?.address.includes(':') ? 'IPv6' : 'IPv4');
    });

    test('resolves numeric addresses immediately', ({ platform: { dns: names } }) => {
      expect(names.lookup('192.0.2.9')).toMatchObject({
        state: 'resolved',
        addresses: [{ family: 'IPv4', address: '192.0.2.9' }],
      });
      expect(names.lookup('fe80::1').addresses).toEqual([{ family: 'IPv6', address: 'fe80::1' }]);
    });

    test('fails for a name that does not exist', async (subject) => {
      const lookup = subject.platform.dns.lookup('no-such-host.invalid');
      await eventually(subject, 'lookup completes', () => lookup.state !== 'pending');
      expect(lookup.state).toBe('failed');
      expect(['ENOTFOUND', 'EAI_AGAIN']).toContain((lookup.error as { code?: string } | undefined)?.code);
      expect(lookup.addresses).toEqual([]);
    });
  });
}

/** The modules that this suite runs in its threads. */
export interface ThreadModules {
  /** Path of a module that replies to each message with `[data, message]`. */
  readonly echo: string;
  /** Path of a module that throws `new Error('thread failed')` on start. */
  readonly failing: string;
}

/** Tests the messages, shared memory, failure and termination of threads. */
export function threadsConformance(name: string, make: MakeSubject, modules: ThreadModules): void {
  describe(`threads: ${name}`, () => {
    const test = withSubject(make);

    test('a thread receives its data, and exchanges copies of messages', async (subject) => {
      const thread = subject.platform.threads.spawn('echo', modules.echo, { value: 5 });
      expect(thread.name).toBe('echo');
      const received: unknown[] = [];
      thread.onMessage((message) => received.push(message));
      const message = { list: [1, 2] };
      thread.post(message);
      message.list.push(3);
      await eventually(subject, 'the response arrives', () => received.length > 0);
      expect(received).toEqual([[{ value: 5 }, { list: [1, 2] }]]);
      await thread.terminate();
      expect(typeof (await thread.exited)).toBe('number');
    });

    test('a thread shares the memory that it is given', async (subject) => {
      const memory = new SharedArrayBuffer(8);
      const thread = subject.platform.threads.spawn('echo', modules.echo, memory);
      const received: unknown[] = [];
      thread.onMessage((message) => received.push(message));
      thread.post('there?');
      await eventually(subject, 'the response arrives', () => received.length > 0);
      const [[shared]] = received as [[SharedArrayBuffer]];
      new Int32Array(memory)[1] = 42;
      expect(new Int32Array(shared)[1]).toBe(42);
      await thread.terminate();
    });

    test('an error terminates the thread and is reported, to late listeners, too', async (subject) => {
      const thread = subject.platform.threads.spawn('failing', modules.failing, undefined);
      let code: number | undefined;
      void thread.exited.then((value) => {
        code = value;
      });
      await eventually(subject, 'the thread exits', () => code !== undefined);
      expect(code).not.toBe(0);
      const messages: string[] = [];
      thread.onError((error) => messages.push(error.message));
      expect(messages).toEqual(['thread failed']);
    });

    test('a thread exits when it is terminated, and can be terminated twice', async (subject) => {
      const thread = subject.platform.threads.spawn('echo', modules.echo, undefined);
      thread.setKeepAlive(false);
      thread.setKeepAlive(true);
      await thread.terminate();
      await thread.terminate();
      expect(typeof (await thread.exited)).toBe('number');
    });

    test('parking returns', ({ platform: { threads } }) => {
      threads.park(NS_PER_MS);
      threads.park(0);
    });
  });
}

// Requirements for every clock and scheduler.

/** Tests that the clocks are monotonic, have enough resolution, and agree with each other. */
export function clockConformance(name: string, make: MakeSubject): void {
  describe(`clock: ${name}`, () => {
    const test = withSubject(make);

    test('monotonic time advances and never goes back', async (subject) => {
      const { clock } = subject.platform;
      let last = clock.nanoTime();
      const start = last;
      for (let i = 0; i < 1000; i++) {
        const now = clock.nanoTime();
        expect(now).toBeGreaterThanOrEqual(last);
        last = now;
      }
      await subject.pass();
      expect(clock.nanoTime()).toBeGreaterThan(start);
    });

    test('times are integers that a double holds exactly', ({ platform: { clock } }) => {
      expect(Number.isSafeInteger(clock.nanoTime())).toBe(true);
      expect(Number.isSafeInteger(clock.epochMs())).toBe(true);
    });

    test('both clocks advance by the same time', async (subject) => {
      const { clock } = subject.platform;
      const startNs = clock.nanoTime();
      const startMs = clock.epochMs();
      // Read the clock again, because the thread may have been paused between the two readings above.
      const afterStartNs = clock.nanoTime();
      await eventually(subject, '20 ms pass', () => clock.nanoTime() - afterStartNs >= 20 * NS_PER_MS);
      const elapsedMs = clock.epochMs() - startMs;
      expect(elapsedMs).toBeGreaterThan(15);
      expect(elapsedMs).toBeLessThan((clock.nanoTime() - startNs) / NS_PER_MS + 5);
    });
  });
}

/** Tests the order, delay and cancellation of callbacks. */
export function schedulerConformance(name: string, make: MakeSubject): void {
  describe(`scheduler: ${name}`, () => {
    const test = withSubject(make);

    test('callbacks passed to soon() run after it returns, once, in order', async (subject) => {
      const { scheduler } = subject.platform;
      const ran: string[] = [];
      scheduler.soon(() => ran.push('first'));
      scheduler.soon(() => ran.push('second'), false);
      scheduler.soon(() => ran.push('third'));
      expect(ran).toEqual([]);
      await eventually(subject, 'three callbacks run', () => ran.length >= 3);
      await subject.pass();
      expect(ran).toEqual(['first', 'second', 'third']);
    });

    test('a delayed callback does not run early', async (subject) => {
      const { scheduler, clock } = subject.platform;
      const startNs = clock.nanoTime();
      let ranAfterNs = 0;
      scheduler.after(
        5,
        () => {
          ranAfterNs = clock.nanoTime() - startNs;
        },
        true,
      );
      await eventually(subject, 'callback runs', () => ranAfterNs > 0);
      expect(ranAfterNs).toBeGreaterThanOrEqual(4 * NS_PER_MS); // an event loop rounds its times to whole ms
    });

    test('a cancelled callback does not run, and a late or repeated cancellation has no effect', async (subject) => {
      const { scheduler } = subject.platform;
      let ran = 0;
      const handles = [scheduler.soon(() => ran++), scheduler.after(1, () => ran++, true)];
      handles.forEach((handle) => {
        scheduler.cancel(handle);
        scheduler.cancel(handle);
      });
      let isDone = false;
      const late = scheduler.after(3, () => (isDone = true), true);
      await eventually(subject, 'a later callback runs', () => isDone);
      scheduler.cancel(late);
      scheduler.cancel(undefined);
      expect(ran).toBe(0);
    });
  });
}

// Requirements for every implementation of the diagnostics API.

export function diagnosticsConformance(name: string, make: MakeSubject): void {
  describe(`diagnostics: ${name}`, () => {
    const test = withSubject(make);

    test('passes published objects to subscribers, unchanged and in order', ({ platform: { diagnostics } }) => {
      const published: unknown[] = [];
      const channel = diagnostics.channel('aeron:conformance:heard');
      const unsubscribe = diagnostics.subscribe('aeron:conformance:heard', (message) => published.push(message));
      const [first, second] = [{}, {}];
      channel.publish(first);
      diagnostics.channel('aeron:conformance:heard').publish(second);
      unsubscribe();
      channel.publish({});
      expect(published).toHaveLength(2);
      expect(published[0]).toBe(first);
      expect(published[1]).toBe(second);
    });

    test('reports whether a channel has subscribers', ({ platform: { diagnostics } }) => {
      const channel = diagnostics.channel('aeron:conformance:subscribers');
      expect(channel.hasSubscribers).toBe(false);
      const unsubscribes = [1, 2].map(() => diagnostics.subscribe('aeron:conformance:subscribers', () => undefined));
      expect(channel.hasSubscribers).toBe(true);
      unsubscribes[0]?.();
      unsubscribes[0]?.();
      expect(channel.hasSubscribers).toBe(true);
      unsubscribes[1]?.();
      expect(channel.hasSubscribers).toBe(false);
    });

    test('separates channels', ({ platform: { diagnostics } }) => {
      const published: unknown[] = [];
      const unsubscribe = diagnostics.subscribe('aeron:conformance:one', (message) => published.push(message));
      diagnostics.channel('aeron:conformance:other').publish('not for one');
      unsubscribe();
      expect(published).toEqual([]);
    });
  });
}
