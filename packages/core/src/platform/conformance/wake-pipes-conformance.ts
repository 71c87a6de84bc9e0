// SPDX-License-Identifier: Apache-2.0
/** Requirements for every implementation of the doorbells port. */
import type { Doorbells } from '../ports.ts';
import { eventually, type MakeSubject, type Subject, withSubject } from './subjects.ts';

function newBell({ platform, directory }: Subject): { doorbells: Doorbells; path: string } {
  const doorbells = platform.doorbells as Doorbells;
  const path = `${directory}/bell`;
  expect(doorbells.create(path)).toBe(true);
  return { doorbells, path };
}

export function doorbellsConformance(name: string, make: MakeSubject): void {
  describe(`doorbells: ${name}`, () => {
    const test = withSubject(make);

    test('calls the listener after each ring, from the event loop', async (subject) => {
      const { doorbells, path } = newBell(subject);
      const [doorbell, push] = [doorbells.claim(path), doorbells.open(path)];
      let count = 0;
      doorbell?.listen(() => count++);
      for (const expected of [1, 2]) {
        push?.ring();
        expect(count).toBe(expected - 1);
        await eventually(subject, 'a call of the listener', () => count === expected);
      }
      push?.close();
      doorbell?.close();
    });

    test('has one sleeper at a time, and rings the next one', async (subject) => {
      const { doorbells, path } = newBell(subject);
      const [first, push] = [doorbells.claim(path), doorbells.open(path)];
      const heard: string[] = [];
      first?.listen(() => heard.push('first'));
      expect(doorbells.claim(path)).toBeUndefined();
      first?.close();
      const second = doorbells.claim(path);
      first?.close();
      second?.listen(() => heard.push('second'));
      push?.ring();
      await eventually(subject, 'a call of a listener', () => heard.length > 0);
      expect(heard).toEqual(['second']);
      push?.close();
      second?.close();
    });

    test('can be rung without limit when the sleeper is gone', (subject) => {
      const { doorbells, path } = newBell(subject);
      const push = doorbells.open(path);
      doorbells.claim(path)?.close();
      for (let i = 0; i < 70_000; i++) {
        push?.ring(); // more than a FIFO holds
      }
      push?.close();
      push?.ring();
      expect(push).toBeDefined();
    });

    test('refuses what is no doorbell', ({ platform: { doorbells, files }, directory }) => {
      files.write(`${directory}/file`, Uint8Array.of(1));
      for (const path of [`${directory}/file`, `${directory}/missing`, directory]) {
        expect([doorbells?.open(path), doorbells?.claim(path)]).toEqual([undefined, undefined]);
      }
    });
  });
}
