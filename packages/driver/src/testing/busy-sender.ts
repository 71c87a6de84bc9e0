// SPDX-License-Identifier: Apache-2.0
/** A sender that sends the same data in each duty cycle to a fake socket. For allocation tests and micro-benchmarks. */
import {
  FRAME_HEADER_TYPE_OFFSET,
  FrameType,
  NAK_BLOCK_LENGTH,
  NakFlyweight,
  RTT_MEASUREMENT_BLOCK_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
  STATUS_MESSAGE_BLOCK_LENGTH,
  StatusMessageFlyweight,
  SystemCounterId,
} from '@aeron/codecs/internal';
import { AtomicBuffer, AtomicCounter, type DatagramSocket, UNBOUNDED_BURST } from '@aeron/core/internal';
import { RECEIVED_LENGTH_FLAG } from '../channels/rtt-timestamp.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { IDLE_CHECK_INTERVAL_NS } from '../sender/sender-publication.ts';
import { TERM_LENGTH } from './ipc-log.ts';
import { INITIAL_TERM_ID, ipv4, RECEIVER_ADDRESS, SESSION_ID, STREAM_ID } from './receiver-peer.ts';
import { RECEIVER_PORT, SenderHarness } from './sender-harness.ts';

const RETRANSMIT_LINGER_NS = 10_000_000;
const FEEDBACK_SLOT_LENGTH = 64;
/** The group tag of the receiver, sent in each status message. */
export const GROUP_TAG = 7n;
/** The length of the range that the NAK requests, which is one of the two published messages. */
const LOST_LENGTH = 1056;
/**
 * After this many passes (3 s), the NAK switches to the other message. If the same range were requested indefinitely,
 * the sender would report a fault.
 */
const PASSES_PER_NAK_RANGE = 150;

/** It discards sent data. If `hasFeedback`, a poll delivers a status message, a NAK and any probe's reply. */
function feedbackSocket(frames: AtomicBuffer, hasFeedback: () => boolean): DatagramSocket {
  const reply = new RttMeasurementFlyweight().wrap(frames, 2 * FEEDBACK_SLOT_LENGTH);
  let receivedLength = 0;
  return {
    state: 'open',
    error: undefined,
    localAddress: ipv4('0.0.0.0', 1),
    receiveBufferLength: 0,
    sendBufferLength: 0,
    isReconnecting: false,
    reconnectError: undefined,
    droppedCount: 0,
    maxBatchSize: 1,
    burstLength: UNBOUNDED_BURST,
    sendBatch: (_source, _offset, _lengths, count) => count,
    poll: (handler, context) => {
      if (!hasFeedback()) {
        return 0;
      }
      const bytes = frames.bytes;
      handler(bytes, 0, STATUS_MESSAGE_BLOCK_LENGTH, RECEIVER_ADDRESS, RECEIVER_PORT, context);
      handler(bytes, FEEDBACK_SLOT_LENGTH, NAK_BLOCK_LENGTH, RECEIVER_ADDRESS, RECEIVER_PORT, context);
      if (reply.flags === RTT_MEASUREMENT_REPLY_FLAG) {
        reply.flags = RECEIVED_LENGTH_FLAG;
        handler(bytes, reply.offset, RTT_MEASUREMENT_BLOCK_LENGTH, RECEIVER_ADDRESS, RECEIVER_PORT, context);
      }
      return STATUS_MESSAGE_BLOCK_LENGTH + NAK_BLOCK_LENGTH;
    },
    send: (source, offset, length) => {
      if (source[offset + FRAME_HEADER_TYPE_OFFSET] === FrameType.RTTM) {
        for (let i = 0; i < length; i++) {
          frames.bytes[reply.offset + i] = source[offset + i] as number;
        }
        reply.receptionDeltaNs = receivedLength;
      } else if (length >= LOST_LENGTH) {
        receivedLength = (receivedLength + length) | 0;
      }
      return length;
    },
    reconnect: () => undefined,
    close: () => undefined,
  };
}

function feedbackFrames(): AtomicBuffer {
  const frames = AtomicBuffer.allocate(3 * FEEDBACK_SLOT_LENGTH);
  const message = new StatusMessageFlyweight().wrap(frames, 0);
  message.frameLength = STATUS_MESSAGE_BLOCK_LENGTH;
  message.type = FrameType.SM;
  message.sessionId = SESSION_ID;
  message.streamId = STREAM_ID;
  message.consumptionTermId = INITIAL_TERM_ID;
  message.consumptionTermOffset = 0;
  message.receiverWindowLength = TERM_LENGTH / 2;
  message.receiverId = 1n;
  message.groupTag = GROUP_TAG;
  const nak = new NakFlyweight().wrap(frames, FEEDBACK_SLOT_LENGTH);
  nak.frameLength = NAK_BLOCK_LENGTH;
  nak.type = FrameType.NAK;
  nak.sessionId = SESSION_ID;
  nak.streamId = STREAM_ID;
  nak.termId = INITIAL_TERM_ID;
  nak.termOffset = 0;
  nak.length = LOST_LENGTH;
  return frames;
}

/** Creates a sender that always has data to send. @param flowControl the `fc` parameter of a multicast stream. */
export function busySender(channel: UdpChannel, termCount: number, flowControl?: string) {
  let hasFeedback = false;
  const frames = feedbackFrames();
  const nak = new NakFlyweight().wrap(frames, FEEDBACK_SLOT_LENGTH);
  let feedbackCount = 0;
  const datagrams = { open: () => feedbackSocket(frames, () => hasFeedback) } as never;
  let nowNs = 2 ** 40;
  const clock = { nanoTime: () => nowNs, epochMs: () => 1_700_000_000_000 };
  const harness = new SenderHarness({ resources: { datagrams, clock } });
  harness.open(channel);
  const spec = flowControl === undefined ? {} : { flowControl, isMulticastSemantics: true };
  const publication = harness.add(spec, { termCount, termOffset: 0 });
  const [position, limit] = [publication.spec.senderPositionCounterId, publication.spec.senderLimitCounterId].map(
    (counterId) => new AtomicCounter(harness.values, counterId),
  ) as [AtomicCounter, AtomicCounter];
  const start = position.get();
  limit.set(start + TERM_LENGTH / 2);
  publication.publish(1000);
  publication.publish(1000);
  return {
    /** Runs only the test's setup for a duty cycle, without running the sender. */
    prepare: () => {
      nowNs += IDLE_CHECK_INTERVAL_NS;
      clock.nanoTime();
      position.set(start);
    },
    /**
     * Runs one pass that sends, and one that has nothing to send. This function first resets the sender's position. The
     * sender notices the reset only at its next periodic check, so the clock is advanced to that check.
     */
    passes: () => {
      nowNs += IDLE_CHECK_INTERVAL_NS;
      position.set(start);
      harness.sender.doWork();
      harness.sender.doWork();
    },
    /** Runs one duty cycle in which the sender receives a NAK, and one in which it retransmits. */
    feedback: () => {
      nowNs += 2 * RETRANSMIT_LINGER_NS;
      feedbackCount = (feedbackCount + 1) % (2 * PASSES_PER_NAK_RANGE);
      nak.termOffset = feedbackCount < PASSES_PER_NAK_RANGE ? 0 : LOST_LENGTH;
      hasFeedback = true;
      harness.sender.doWork();
      hasFeedback = false;
      harness.sender.doWork();
    },
    position,
    retransmits: new AtomicCounter(harness.values, SystemCounterId.RETRANSMITS_SENT),
  };
}
