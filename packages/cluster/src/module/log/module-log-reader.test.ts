// SPDX-License-Identifier: Apache-2.0
import type { Header, Image } from '@aeron/client';
import type { ControlledFragmentHandler } from '@aeron/client/low-level';
import { DATA_HEADER_END_FLAG, UNFRAGMENTED } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core';
import { PendingServiceMessages } from '../../state/pending-service-messages.ts';
import { ModuleLogReader } from './module-log-reader.ts';

const COMMIT_POSITION = 1408;
const END_POSITION = COMMIT_POSITION + 64;

/** An image with one fragment beyond the commit position. */
function imageWith(flags: number): Image {
  const buffer = AtomicBuffer.allocate(32);
  new CLUSTER_SCHEMA.messages.TimerEvent.Flyweight().wrapAndApplyHeader(buffer, 0);
  const header = { flags, termOffset: COMMIT_POSITION, position: END_POSITION } as Header;
  const pollBatched = (handler: ControlledFragmentHandler) => handler(buffer, 0, buffer.capacity, header);
  return { position: COMMIT_POSITION, pollBatched } as unknown as Image;
}

describe('a former leader whose commit position lies inside a message of its service', () => {
  it.each([
    ['does not append it again if the log has the rest', DATA_HEADER_END_FLAG, 0],
    ['appends it again if another entry has replaced the rest', UNFRAGMENTED, 1],
  ])('%s', (_, flags, appendedCount) => {
    const messages = new PendingServiceMessages(0);
    messages.enqueue(new Uint8Array(1376));
    messages.append(() => END_POSITION);
    messages.rollBack(COMMIT_POSITION);
    const reader = new ModuleLogReader(
      { TimerEvent: () => undefined },
      (position) => messages.onRemainingLogged(position),
      10,
    );
    reader.image = imageWith(flags);
    reader.poll(END_POSITION);
    expect(messages.append(() => 2 * END_POSITION)).toBe(appendedCount);
  });
});
