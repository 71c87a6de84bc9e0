// SPDX-License-Identifier: Apache-2.0
import { startComponents } from './start-parts.ts';

const NEVER = new Promise<never>(() => undefined);

describe('the parts of a node', () => {
  const closed: string[] = [];
  const part = (name: string, end: Promise<void> = NEVER) => ({
    closed: end,
    close: async () => void closed.push(name),
  });

  beforeEach(() => closed.splice(0));

  it('are closed in reverse order if one cannot start', async () => {
    const starts = [async () => part('driver'), async () => part('archive'), () => Promise.reject(new Error('no log'))];
    await expect(startComponents(starts)).rejects.toThrow('no log');
    expect(closed).toEqual(['archive', 'driver']);
  });

  it('do not wait for one that has lost what it needs', async () => {
    const failure = Promise.reject(new Error('the disk is full'));
    const starts = [async () => part('driver'), async () => part('archive', failure), () => NEVER];
    await expect(startComponents(starts)).rejects.toThrow('the disk is full');
    expect(closed).toEqual(['archive', 'driver']);
  });
});
