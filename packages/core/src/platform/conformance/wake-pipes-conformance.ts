// SPDX-License-Identifier: Apache-2.0
/** Requirements for every implementation of the wake pipes API. */
import type { WakePipes } from '../platform.ts';
import { eventually, type MakeSubject, type Subject, withSubject } from './subjects.ts';

function newPipe({ platform, directory }: Subject): { wakePipes: WakePipes; path: string } {
  const wakePipes = platform.wakePipes as WakePipes;
  const path = `${directory}/pipe`;
  expect(wakePipes.create(path)).toBe(true);
  return { wakePipes, path };
}

export function wakePipesConformance(name: string, make: MakeSubject): void {
  describe(`wake pipes: ${name}`, () => {
    const test = withSubject(make);

    test('calls the listener after each wake-up, from the event loop', async (subject) => {
      const { wakePipes, path } = newPipe(subject);
      const [wakePipe, writer] = [wakePipes.claim(path), wakePipes.open(path)];
      let count = 0;
      wakePipe?.listen(() => count++);
      for (const expected of [1, 2]) {
        writer?.wake();
        expect(count).toBe(expected - 1);
        await eventually(subject, 'a call of the listener', () => count === expected);
      }
      writer?.close();
      wakePipe?.close();
    });

    test('has one sleeper at a time, and wakes the next one', async (subject) => {
      const { wakePipes, path } = newPipe(subject);
      const [first, writer] = [wakePipes.claim(path), wakePipes.open(path)];
      const wokenListeners: string[] = [];
      first?.listen(() => wokenListeners.push('first'));
      expect(wakePipes.claim(path)).toBeUndefined();
      first?.close();
      const second = wakePipes.claim(path);
      first?.close();
      second?.listen(() => wokenListeners.push('second'));
      writer?.wake();
      await eventually(subject, 'a call of a listener', () => wokenListeners.length > 0);
      expect(wokenListeners).toEqual(['second']);
      writer?.close();
      second?.close();
    });

    test('can be written to without limit when the sleeper is gone', (subject) => {
      const { wakePipes, path } = newPipe(subject);
      const writer = wakePipes.open(path);
      wakePipes.claim(path)?.close();
      for (let i = 0; i < 70_000; i++) {
        writer?.wake(); // more bytes than a FIFO can buffer
      }
      writer?.close();
      writer?.wake();
      expect(writer).toBeDefined();
    });

    test('rejects what is no wake pipe', ({ platform: { wakePipes, files }, directory }) => {
      files.write(`${directory}/file`, Uint8Array.of(1));
      for (const path of [`${directory}/file`, `${directory}/missing`, directory]) {
        expect([wakePipes?.open(path), wakePipes?.claim(path)]).toEqual([undefined, undefined]);
      }
    });
  });
}
