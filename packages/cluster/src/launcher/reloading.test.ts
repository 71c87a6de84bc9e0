// SPDX-License-Identifier: Apache-2.0
import { ReloadablePart } from './reloading.ts';

describe('a reloadable part', () => {
  const setUp = () => {
    const events: string[] = [];
    const fails: ((error: Error) => void)[] = [];
    const part = new ReloadablePart(async () => {
      events.push('start');
      let end = (): void => undefined;
      const closed = new Promise<void>((resolve, reject) => {
        end = resolve;
        fails.push(reject);
      });
      const close = (): Promise<void> => {
        events.push('close');
        end();
        return closed;
      };
      return { closed, close };
    });
    return { part, events, fails };
  };

  it('does not stop when it is unloaded, but when what it has loaded fails', async () => {
    const { part, fails } = setUp();
    await part.load();
    await part.unload();
    await part.load();
    fails[1]?.(new Error('the new code has failed'));
    await expect(part.closed).rejects.toThrow('the new code has failed');
  });

  it('closes what is still starting, and starts nothing afterwards', async () => {
    const { part, events } = setUp();
    void part.load();
    await Promise.resolve();
    await part.close();
    await part.load();
    await part.closed;
    expect(events).toEqual(['start', 'close']);
  });
});
