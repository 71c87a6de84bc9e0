// SPDX-License-Identifier: Apache-2.0
import type { Message } from '@aeron/client';
import { Sessions } from '../../samples/src/late-joiner/sessions.ts';

const messageAt = (position: number, length = 1) => ({ position, data: Buffer.alloc(length) }) as unknown as Message;

function fixture() {
  const got: string[] = [];
  const sessions = new Sessions(({ kind, message }) => got.push(`${kind} ${message.position}`));
  return { got, sessions, image: { sessionId: 5, joinPosition: 100 } };
}

describe('the late joiner of the samples', () => {
  it('gets a snapshot, and then exactly the updates that follow it', () => {
    const { got, sessions, image } = fixture();
    sessions.onSnapshot(image, messageAt(1), 99); // it is missing an update before the join position
    for (const position of [200, 300, 400]) {
      sessions.onUpdate(image, messageAt(position));
    }
    expect(got).toEqual([]);
    sessions.onSnapshot(image, messageAt(2), 300);
    sessions.onSnapshot(image, messageAt(3), 400);
    sessions.onUpdate(image, messageAt(500));
    expect(got).toEqual(['snapshot 2', 'update 400', 'update 500']);
  });

  it('skips the updates of a snapshot that has overtaken them', () => {
    const { got, sessions, image } = fixture();
    sessions.onSnapshot(image, messageAt(1), 300);
    for (const position of [200, 300, 400]) {
      sessions.onUpdate(image, messageAt(position));
    }
    expect(got).toEqual(['snapshot 1', 'update 400']);
  });

  it('gets a new snapshot after it has lost the stream', () => {
    const { got, sessions, image } = fixture();
    sessions.onSnapshot(image, messageAt(1), 100);
    const next = { sessionId: 5, joinPosition: 900 };
    sessions.onUpdate(next, messageAt(1000));
    sessions.remove(image);
    sessions.onSnapshot(next, messageAt(2), 800);
    sessions.onSnapshot(next, messageAt(3), 950);
    expect(got).toEqual(['snapshot 1', 'snapshot 3', 'update 1000']);
  });

  it('holds a bounded number of updates while it waits', () => {
    const { got, sessions, image } = fixture();
    for (let position = 200; position <= 2000; position += 100) {
      sessions.onUpdate(image, messageAt(position, 2 * 1024 * 1024));
    }
    sessions.onSnapshot(image, messageAt(1), 1000); // some updates after it were dropped
    expect(got).toEqual([]);
    sessions.onSnapshot(image, messageAt(2), 1900);
    expect(got).toEqual(['snapshot 2', 'update 2000']);
  });
});
