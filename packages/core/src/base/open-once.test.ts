// SPDX-License-Identifier: Apache-2.0
import { openOnce } from './open-once.ts';

let nameCount = 0;

/** A module with a driver and a client. Each call of `evaluate` stands for a reload. */
function fixture(beforeReturn: () => Promise<void> | void = () => undefined) {
  const name = `open-once.test ${nameCount++} ${Math.random()}`;
  const log: string[] = [];
  const resource = (text: string) => {
    log.push(`open ${text}`);
    return {
      isClosed: false,
      async [Symbol.asyncDispose]() {
        await Promise.resolve();
        log.push(`close ${text}`);
      },
    };
  };
  const evaluate = () =>
    openOnce(name, async (use) => {
      use(resource('driver'));
      const client = use(resource('client'));
      await beforeReturn();
      return client;
    });
  return { log, evaluate };
}

const OPENED = ['open driver', 'open client'];
const CLOSED = ['close client', 'close driver'];

describe('openOnce', () => {
  it('opens at the first get, and once for all evaluations and concurrent calls', async () => {
    const { log, evaluate } = fixture();
    const modules = [evaluate(), evaluate(), evaluate()];
    expect(log).toEqual([]);
    const clients = await Promise.all(modules.map((each) => each.get()));
    expect(new Set([...clients, await evaluate().get()]).size).toBe(1);
    expect(log).toEqual(OPENED);
  });

  it('keeps different names apart', async () => {
    expect(await fixture().evaluate().get()).not.toBe(await fixture().evaluate().get());
  });

  it('closes what a failed attempt has opened, and retries at the next get', async () => {
    const failures = [new Error('no server')];
    const { log, evaluate } = fixture(() => (failures.length > 0 ? Promise.reject(failures.pop()) : undefined));
    await expect(evaluate().get()).rejects.toThrow('no server');
    expect(log).toEqual([...OPENED, ...CLOSED]);
    await evaluate().get();
    expect(log).toEqual([...OPENED, ...CLOSED, ...OPENED]);
  });

  it('closes the rest before it opens again, once, when a resource has closed', async () => {
    const { log, evaluate } = fixture();
    const first = await evaluate().get();
    first.isClosed = true;
    const [second, third] = await Promise.all([evaluate().get(), evaluate().get()]);
    expect([second === first, second === third]).toEqual([false, true]);
    expect(log).toEqual([...OPENED, ...CLOSED, ...OPENED]);
  });

  it('closes what is still opening, and lets a later get wait for that', async () => {
    const { log, evaluate } = fixture();
    await evaluate().close();
    await Promise.all([evaluate().get(), evaluate().close(), evaluate().close(), evaluate().get()]);
    expect(log).toEqual([...OPENED, ...CLOSED, ...OPENED]);
  });

  it('closes all resources although one fails', async () => {
    const closed = jest.fn(() => Promise.resolve());
    const shared = openOnce(`failing ${Math.random()}`, (use) => {
      use({ [Symbol.asyncDispose]: closed });
      use({ [Symbol.asyncDispose]: () => Promise.reject(new Error('stuck')) });
    });
    await shared.get();
    await expect(shared.close()).rejects.toThrow('stuck');
    expect(closed).toHaveBeenCalledTimes(1);
  });

  it('rejects wrong arguments', async () => {
    expect(() => openOnce('', () => 1)).toThrow('non-empty string: name=""');
    const forgotten = openOnce('forgotten await', (use) => use(Promise.resolve() as never));
    await expect(forgotten.get()).rejects.toThrow('got=[object Promise]; await the promise first');
  });
});
