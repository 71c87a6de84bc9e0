// SPDX-License-Identifier: Apache-2.0
import { DATA_HEADER_BLOCK_LENGTH, FrameType } from '@aeron/codecs/internal';
import { AtomicCounter, IDLE_RUNNABLE } from '@aeron/core/internal';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import { TERM_LENGTH } from '../testing/ipc-log.ts';
import { INITIAL_TERM_ID, MS, SECOND, SESSION_ID, STREAM_ID } from '../testing/receiver-peer.ts';
import { MTU_LENGTH, SenderHarness, type SenderHarnessOptions, udpChannel } from '../testing/sender-harness.ts';
import { HeartbeatFlags } from './stream-frames.ts';

const SETUP_FLAG = 0x80;
const EOS_FLAG = 0x40;
/** A message that fills one datagram. */
const FULL_PAYLOAD = MTU_LENGTH - DATA_HEADER_BLOCK_LENGTH;
/** For a report to arrive and what it causes to come back. */
const ROUND_TRIP = 3 * MS;

/** A unicast stream with its one receiver; nothing was sent yet. */
function unicast(overrides: Partial<SenderPublicationSpec> = {}, options: SenderHarnessOptions = {}) {
  const harness = new SenderHarness(options);
  const peer = harness.peer(harness.open());
  const publication = harness.add(overrides);
  return { harness, peer, publication };
}

/** As `unicast`, with a receiver that has opened a window and no frames waiting. */
function connected(overrides: Partial<SenderPublicationSpec> = {}, options: SenderHarnessOptions = {}) {
  const stream = unicast(overrides, options);
  stream.peer.sendStatusMessage();
  stream.harness.run(ROUND_TRIP);
  stream.peer.take();
  return stream;
}

describe('what the conductor may release', () => {
  const LENGTH = 4 * MTU_LENGTH;

  function sent(isMulticastSemantics: boolean) {
    const stream = connected({ isMulticastSemantics });
    for (let i = 0; i < LENGTH / MTU_LENGTH; i++) {
      stream.publication.publish(FULL_PAYLOAD);
    }
    stream.harness.run(ROUND_TRIP);
    const report = (receiverId: bigint, position: number, flags = 0): number => {
      stream.peer.sendStatusMessage({ receiverId, position, flags });
      stream.harness.run(100 * MS);
      return stream.publication.state.resendStartPosition;
    };
    return { ...stream, report };
  }

  it('ends at the position of the receiver, also after it has become inactive, until another one replaces it', () => {
    const { harness, publication, report } = sent(false);
    expect(report(1n, MTU_LENGTH)).toBe(MTU_LENGTH);
    harness.run(20 * SECOND, 100 * MS);
    expect(publication.state.resendStartPosition).toBe(MTU_LENGTH);
    expect(report(2n, LENGTH)).toBe(LENGTH);
  });

  it('leaves the last part of the stream of a group to receivers that are not known yet', () => {
    const { harness, peer, report } = sent(true);
    for (let i = 0; i < 10; i++) {
      expect(report(1n, LENGTH)).toBe(0);
      harness.run(SECOND, 100 * MS);
    }
    peer.sendNak(0, MTU_LENGTH);
    harness.run(20 * MS);
    expect(harness.system('RETRANSMITS_SENT')).toBe(1);
  });

  it('ends at the position of a SETUP that a receiver may still respond to', () => {
    const { harness, publication, report } = sent(false);
    report(1n, LENGTH, EOS_FLAG);
    report(2n, 0, SETUP_FLAG);
    publication.publish(FULL_PAYLOAD);
    harness.run(200 * MS);
    expect([publication.state.resendStartPosition, publication.senderPosition]).toEqual([LENGTH, LENGTH + MTU_LENGTH]);
  });

  it('is never resent', () => {
    const { harness, peer, report } = sent(false);
    report(1n, MTU_LENGTH);
    peer.sendNak(0, MTU_LENGTH);
    harness.run(20 * MS);
    expect(harness.system('RETRANSMITS_SENT')).toBe(0);
    peer.sendNak(MTU_LENGTH, MTU_LENGTH);
    harness.run(20 * MS);
    expect(harness.system('RETRANSMITS_SENT')).toBe(1);
  });
});

describe('a new stream', () => {
  it('sends a SETUP immediately and every 100 ms until the first status message', () => {
    const { harness, peer } = unicast();
    harness.run(1 * MS);
    const [first] = peer.takeSetups();
    expect(first).toMatchObject({
      frameLength: 40,
      version: 0,
      flags: 0,
      sessionId: SESSION_ID,
      streamId: STREAM_ID,
      initialTermId: INITIAL_TERM_ID,
      activeTermId: INITIAL_TERM_ID,
      termOffset: 0,
      termLength: TERM_LENGTH,
      mtuLength: MTU_LENGTH,
      ttl: 0,
    });
    harness.run(1 * SECOND);
    expect(peer.takeSetups()).toHaveLength(9);
    expect(peer.frames).toEqual([]);
    peer.sendStatusMessage();
    harness.run(10 * MS);
    peer.take();
    harness.run(1 * SECOND);
    expect(peer.takeSetups()).toEqual([]);
  });

  it('starts at the position of its publication, also after the term id has wrapped', () => {
    const harness = new SenderHarness();
    const peer = harness.peer(harness.open());
    const publication = harness.add({}, { termCount: 2, termOffset: 96 });
    harness.run(1 * MS);
    expect(peer.takeSetups()[0]).toMatchObject({ activeTermId: -0x7fffffff, termOffset: 96 });
    publication.publish(32);
    peer.sendStatusMessage({ position: 2 * TERM_LENGTH + 96 });
    harness.run(ROUND_TRIP);
    expect(peer.takeData()).toMatchObject([{ termId: -0x7fffffff, termOffset: 96 }]);
  });

  it('has SETUP flags for groups and responses', () => {
    const flags = (overrides: Partial<SenderPublicationSpec>) => {
      const { harness, peer } = unicast(overrides);
      harness.run(1 * MS);
      return peer.takeSetups()[0]?.flags;
    };
    expect(flags({ responseCorrelationId: 12 })).toBe(0x80);
    expect(flags({ isMulticastSemantics: true })).toBe(0x40);
    expect(flags({ responseCorrelationId: 12, isMulticastSemantics: true })).toBe(0xc0);
  });

  it('sends data only within the window of a receiver', () => {
    const { harness, peer, publication } = unicast();
    publication.publish(100);
    harness.run(50 * MS);
    expect(peer.takeData()).toEqual([]);
    peer.sendStatusMessage({ windowLength: 160 });
    harness.run(ROUND_TRIP);
    expect(peer.takeData()).toMatchObject([{ position: 0, length: 160, frameLength: 132 }]);
    expect(publication.senderPosition).toBe(160);
    expect(publication.senderLimit).toBe(160);
    expect(harness.system('BYTES_SENT')).toBe(160);
    expect(harness.system('STATUS_MESSAGES_RECEIVED')).toBe(1);
    publication.publish(100);
    harness.run(50 * MS);
    expect(peer.takeData()).toEqual([]);
  });

  it('is neither connected nor allowed to send by a SETUP request', () => {
    const { harness, peer, publication } = unicast();
    publication.publish(100);
    peer.sendStatusMessage({ flags: SETUP_FLAG });
    harness.run(500 * MS);
    expect(peer.takeData()).toEqual([]);
    expect(peer.takeHeartbeats()).toEqual([]);
    expect(publication.state.hasReceivers).toBe(false);
    expect(publication.senderLimit).toBe(0);
    expect(peer.takeSetups()).toHaveLength(5);
    expect(harness.system('STATUS_MESSAGES_RECEIVED')).toBe(1);
  });
});

describe('data', () => {
  it('is sent as whole frames, as many as fit into an MTU', () => {
    const { harness, peer, publication } = connected();
    for (const length of [100, 200, 1000, 1300]) {
      publication.publish(length, length % 251);
    }
    harness.run(2 * MS);
    const frames = peer.takeData();
    expect(frames.map(({ position, length }) => [position, length])).toEqual([
      [0, 160 + 256],
      [416, 1056],
      [1472, 1344],
    ]);
    for (const { buffer, termOffset, length } of frames) {
      expect(buffer.bytes).toEqual(publication.log.terms[0]?.bytes.slice(termOffset, termOffset + length));
    }
    expect(publication.senderPosition).toBe(2816);
  });

  it('is sent in a duty cycle after it was published, also for idle streams and across terms', () => {
    const { harness, peer, publication } = connected();
    for (let sent = 0; sent < 2.5 * TERM_LENGTH;) {
      harness.pass();
      harness.pass();
      const before = publication.senderPosition;
      const position = publication.publish(1000);
      harness.pass();
      sent = publication.senderPosition;
      expect(sent).toBe(position);
      expect(sent).toBeGreaterThan(before);
      peer.sendStatusMessage({ position: sent });
      harness.run(ROUND_TRIP);
    }
    expect(harness.system('SHORT_SENDS')).toBe(0);
  });

  it('skips padding at the end of a term', () => {
    const { harness, peer, publication } = connected({}, {});
    let end = 0;
    for (let i = 0; i < 50; i++) {
      end = publication.publish(FULL_PAYLOAD);
      peer.sendStatusMessage({ position: publication.senderPosition });
      harness.run(1 * MS);
    }
    peer.sendStatusMessage({ position: publication.senderPosition });
    harness.run(5 * MS);
    const frames = peer.takeData();
    const pad = frames.find(({ type }) => type === FrameType.PAD);
    expect(pad).toMatchObject({ length: DATA_HEADER_BLOCK_LENGTH, position: 46 * MTU_LENGTH });
    expect(pad?.frameLength).toBe(TERM_LENGTH - 46 * MTU_LENGTH);
    expect(frames.filter(({ termId }) => termId === -0x80000000)).toHaveLength(4);
    expect(publication.senderPosition).toBe(end);
  });

  it.each([1, 4])(
    'is sent round-robin: %i datagrams per stream in a pass, starting with another stream each time',
    (maxMessagesPerSend) => {
      const harness = new SenderHarness({ config: { maxMessagesPerSend } });
      const peer = harness.peer(harness.open());
      const publications = [0, 1, 2].map(() => harness.add());
      for (const publication of publications) {
        peer.sendStatusMessage({ sessionId: publication.spec.sessionId });
        for (let i = 0; i < 3 * maxMessagesPerSend; i++) {
          publication.publish(FULL_PAYLOAD);
        }
      }
      harness.run(1 * MS);
      peer.take();
      const firsts = [];
      for (let pass = 0; pass < 3; pass++) {
        harness.pass();
        harness.world.step(100_000);
        peer.poll();
        const sessions = peer.takeData().map(({ buffer }) => buffer.getInt32(12) - SESSION_ID);
        expect(sessions).toHaveLength(3 * maxMessagesPerSend);
        firsts.push(sessions[0]);
      }
      expect([...firsts].sort()).toEqual([0, 1, 2]);
    },
  );

  it('is sent again from the same position after a short send', () => {
    const { harness, peer, publication } = connected();
    peer.socket.close();
    publication.publish(100);
    harness.run(1 * MS); // sent to a port without a listener: the next send fails
    publication.publish(100);
    harness.run(1 * MS);
    expect(harness.system('SHORT_SENDS')).toBe(1);
    expect(publication.senderPosition).toBe(160);
    expect(peer.frames).toEqual([]);
    harness.run(1 * MS);
    expect(publication.senderPosition).toBe(320);
    expect(publication.backPressureEvents).toBe(0);
  });

  it('is not sent beyond an uncommitted frame', () => {
    const { harness, peer, publication } = connected();
    publication.publish(100);
    publication.publish(100);
    publication.log.terms[0]?.putInt32(160, -132);
    harness.run(2 * MS);
    expect(peer.takeData()).toHaveLength(1);
    publication.log.terms[0]?.putInt32(160, 132);
    harness.run(2 * MS);
    expect(peer.takeData()).toMatchObject([{ position: 160 }]);
  });
});

describe('back-pressure', () => {
  it('is counted once per stall, at the limit or for a frame that exceeds the window', () => {
    const { harness, peer, publication } = connected({}, {});
    const events = () => [publication.backPressureEvents, harness.system('SENDER_FLOW_CONTROL_LIMITS')];
    for (let i = 0; i < 24; i++) {
      publication.publish(FULL_PAYLOAD);
    }
    harness.run(20 * MS);
    expect(publication.senderPosition).toBe(23 * MTU_LENGTH); // 32 KiB window, 384 bytes left
    expect(events()).toEqual([1, 1]);
    peer.sendStatusMessage({ position: MTU_LENGTH, windowLength: 32 * 1024 - 384 });
    harness.run(20 * MS);
    expect(publication.senderPosition).toBe(24 * MTU_LENGTH);
    expect(events()).toEqual([2, 2]); // at the limit exactly
    harness.run(SECOND);
    expect(events()).toEqual([2, 2]);
  });

  it.each([1, 64])('is not counted if a pass ends at the burst limit (batches of %i)', (maxBatchSize) => {
    const harness = new SenderHarness();
    Object.assign(harness.world.network, { maxBatchSize, burstLength: 3 * MTU_LENGTH + 500 });
    const peer = harness.peer(harness.open());
    const publication = harness.add();
    peer.sendStatusMessage();
    harness.run(ROUND_TRIP);
    for (let i = 0; i < 8; i++) {
      publication.publish(FULL_PAYLOAD);
    }
    const positions = [1, 2, 3].map(() => {
      harness.pass();
      return publication.senderPosition / MTU_LENGTH;
    });
    expect(positions).toEqual([3, 6, 8]);
    expect(publication.backPressureEvents).toBe(0);
  });

  it('is not counted before any data was sent', () => {
    const { harness, publication } = unicast();
    publication.publish(100);
    harness.run(SECOND);
    expect(publication.backPressureEvents).toBe(0);
  });
});

describe('heartbeats', () => {
  it('are sent every 100 ms without data, with the current position', () => {
    const { harness, peer, publication } = connected();
    publication.publish(100);
    harness.run(50 * MS);
    expect(peer.takeHeartbeats()).toHaveLength(0);
    peer.take();
    harness.run(SECOND);
    const heartbeats = peer.takeHeartbeats();
    expect(heartbeats).toHaveLength(10);
    expect(heartbeats[0]).toMatchObject({ length: 32, frameLength: 0, termOffset: 160, flags: HeartbeatFlags.ALIVE });
    expect(harness.system('HEARTBEATS_SENT')).toBe(11); // the first one at the first report
    expect(harness.system('BYTES_SENT')).toBe(160 + 11 * 32);
  });

  it.each([
    ['end of stream', {}, { isEndOfStream: true }, HeartbeatFlags.END_OF_STREAM],
    ['end of stream without eos', { signalEos: false }, { isEndOfStream: true }, HeartbeatFlags.ALIVE],
    ['revoked', { signalEos: false }, { isEndOfStream: true, isRevoked: true }, HeartbeatFlags.REVOKED],
  ])('report %s', (_name, overrides, state, flags) => {
    const { harness, peer, publication } = connected(overrides);
    Object.assign(publication.state, state);
    harness.run(250 * MS);
    expect(peer.takeHeartbeats().map((frame) => frame.flags)).toEqual([flags, flags]);
  });
});

describe('receivers', () => {
  it('are tracked from the first status message until 5 s of inactivity', () => {
    const { harness, peer, publication } = connected();
    expect(publication.state.hasReceivers).toBe(true);
    expect(publication.state.hasRequiredReceivers).toBe(true);
    harness.run(4.9 * SECOND, 10 * MS);
    expect(publication.state.hasReceivers).toBe(true);
    peer.sendStatusMessage();
    harness.run(4.9 * SECOND, 10 * MS);
    expect(publication.state.hasReceivers).toBe(true);
    harness.run(0.2 * SECOND, 10 * MS);
    expect(publication.state.hasReceivers).toBe(false);
  });

  it('leave immediately when they report the end of the stream; the limit stays', () => {
    const { harness, peer, publication } = connected();
    peer.sendStatusMessage({ receiverId: 2n });
    peer.sendStatusMessage({ flags: EOS_FLAG });
    harness.run(2 * MS);
    expect(publication.state.hasReceivers).toBe(true);
    peer.sendStatusMessage({ flags: EOS_FLAG, receiverId: 2n });
    harness.run(2 * MS);
    expect(publication.state.hasReceivers).toBe(false);
    expect(publication.state.hasUnicastEos).toBe(true);
    expect(publication.senderLimit).toBe(32 * 1024);
  });

  it('that come after one has left are waited for again', () => {
    const { harness, peer, publication } = connected();
    peer.sendStatusMessage({ flags: EOS_FLAG });
    peer.sendStatusMessage({ receiverId: 2n });
    harness.run(2 * MS);
    expect(publication.state.hasUnicastEos).toBe(false);
  });

  it('of a group leave without ending the stream for others', () => {
    const { harness, peer, publication } = connected({ isMulticastSemantics: true });
    peer.sendStatusMessage({ flags: EOS_FLAG });
    harness.run(2 * MS);
    expect(publication.state.hasReceivers).toBe(false);
    expect(publication.state.hasUnicastEos).toBe(false);
  });

  it('can exceed the initial capacity', () => {
    const { harness, peer, publication } = connected();
    for (let i = 0; i < 5000; i++) {
      peer.sendStatusMessage({ receiverId: BigInt(i) << 32n });
      if (i % 16 === 0) {
        harness.run(1 * MS);
      }
    }
    expect(publication.state.hasReceivers).toBe(true);
    harness.run(5.4 * SECOND, 100 * MS);
    expect(publication.state.hasReceivers).toBe(false);
  });

  it('that request a SETUP of a running stream get one', () => {
    const { harness, peer } = connected();
    harness.run(200 * MS);
    peer.take();
    peer.sendStatusMessage({ flags: SETUP_FLAG, receiverId: 9n });
    harness.run(500 * MS);
    expect(peer.takeSetups()).toHaveLength(1);
  });

  it('get no SETUP after the end of the stream', () => {
    const { harness, peer, publication } = connected();
    publication.state.isEndOfStream = true;
    harness.run(200 * MS);
    peer.take();
    peer.sendStatusMessage({ flags: SETUP_FLAG });
    harness.run(500 * MS);
    expect(peer.takeSetups()).toEqual([]);
  });
});

describe('min flow control', () => {
  const options = { isMulticastSemantics: true, flowControl: 'min,g:/2,t:1s' };

  it('connects with the required number of receivers and waits for the slowest', () => {
    const { harness, peer, publication } = unicast(options);
    peer.sendStatusMessage({ receiverId: 1n });
    harness.run(2 * MS);
    expect([publication.state.hasReceivers, publication.state.hasRequiredReceivers]).toEqual([true, false]);
    expect([publication.senderLimit, publication.flowControlReceivers]).toEqual([0, 1]);
    peer.sendStatusMessage({ receiverId: 2n, windowLength: 20 * 1024 });
    harness.run(2 * MS);
    expect(publication.state.hasRequiredReceivers).toBe(true);
    expect([publication.senderLimit, publication.flowControlReceivers]).toEqual([20 * 1024, 2]);
    harness.run(1.1 * SECOND, 10 * MS);
    expect([publication.state.hasRequiredReceivers, publication.flowControlReceivers]).toEqual([false, 0]);
  });

  it('lowers the limit in an idle pass for a new slower receiver', () => {
    const { harness, peer, publication } = unicast({ ...options, flowControl: 'min' });
    peer.sendStatusMessage({ receiverId: 1n, position: 4096, windowLength: 8192 });
    harness.run(2 * MS);
    expect(publication.senderLimit).toBe(4096 + 8192);
    peer.sendStatusMessage({ receiverId: 2n, position: 0, windowLength: 8192 });
    harness.run(2 * MS);
    expect(publication.senderLimit).toBe(8192);
  });

  it('reads the group tag of a status message, and no other bytes', () => {
    const { harness, peer, publication } = unicast({ ...options, flowControl: 'tagged,g:-7/1' });
    peer.sendStatusMessage({ groupTag: -8n });
    harness.run(2 * MS);
    expect(publication.flowControlReceivers).toBe(0);
    peer.sendStatusMessage({ groupTag: -7n });
    harness.run(2 * MS);
    expect(publication.flowControlReceivers).toBe(1);
  });
});

describe('spies without receivers', () => {
  it('determine the sender position if they simulate a connection', () => {
    const { harness, peer, publication } = unicast({ spiesSimulateConnection: true });
    publication.publish(1000);
    publication.state.hasSpies = true;
    publication.state.maxSpyPosition = 1056;
    harness.run(2 * MS);
    expect([publication.senderPosition, publication.senderLimit]).toEqual([1056, 1056]);
    publication.state.maxSpyPosition = 512;
    harness.run(2 * MS);
    expect([publication.senderPosition, publication.senderLimit]).toEqual([1056, 1056]);
    expect(peer.takeData()).toEqual([]);
    peer.sendStatusMessage({ position: 1056 });
    harness.run(2 * MS);
    publication.state.maxSpyPosition = 8192;
    harness.run(2 * MS);
    expect(publication.senderPosition).toBe(1056);
  });

  it('do not affect the stream otherwise', () => {
    const { harness, publication } = unicast();
    publication.state.hasSpies = true;
    publication.state.maxSpyPosition = 1056;
    harness.run(2 * MS);
    expect(publication.senderPosition).toBe(0);
  });
});

describe('a response publication', () => {
  it('sends only to the client that requested a SETUP', () => {
    const harness = new SenderHarness();
    const channel = udpChannel({ controlMode: 'response', hasExplicitEndpoint: false });
    const local = harness.open(channel);
    const [one, other] = [harness.peer(local), harness.peer(local, { family: 'IPv4', address: '10.0.0.3', port: 9 })];
    const publication = harness.add({ isResponse: true, responseCorrelationId: 44 });
    harness.run(250 * MS);
    expect(one.frames).toEqual([]);
    expect(harness.system('SHORT_SENDS')).toBe(0);
    one.sendStatusMessage({ flags: SETUP_FLAG });
    harness.run(250 * MS);
    expect(one.takeSetups().map(({ flags }) => flags)).toEqual([0, 0]);
    expect(harness.take('response-connected')).toEqual([]);
    one.sendStatusMessage();
    publication.publish(100);
    harness.run(ROUND_TRIP);
    expect(one.takeData()).toHaveLength(1);
    expect(harness.take('response-connected')).toEqual([{ kind: 'response-connected', responseCorrelationId: 44 }]);
    other.sendStatusMessage({ flags: SETUP_FLAG });
    harness.run(ROUND_TRIP);
    publication.publish(100);
    harness.run(ROUND_TRIP);
    expect([one.takeData().length, other.takeData().length]).toEqual([0, 1]);
  });
});

describe('a duty cycle', () => {
  it('polls control frames when idle, after six busy passes, or after half a status message interval', () => {
    const { harness, peer, publication } = connected();
    const keepBusy = () => publication.publish(32);
    const passesUntilPolled = (timeNs: number) => {
      peer.sendStatusMessage({ position: publication.senderPosition });
      harness.world.step(100_000);
      const before = harness.system('STATUS_MESSAGES_RECEIVED');
      let passes = 0;
      while (harness.system('STATUS_MESSAGES_RECEIVED') === before) {
        keepBusy();
        harness.world.step(timeNs);
        harness.pass();
        passes++;
      }
      return passes;
    };
    passesUntilPolled(0);
    expect(passesUntilPolled(0)).toBe(6);
    expect(passesUntilPolled(101 * MS)).toBe(1);
    harness.run(10 * MS);
    peer.sendStatusMessage();
    harness.run(1 * MS);
    expect(harness.system('STATUS_MESSAGES_RECEIVED')).toBe(5);
  });

  it('is due when there is a command, and does not count idle time as a duty cycle', () => {
    const harness = new SenderHarness();
    harness.run(2 * MS);
    expect(harness.sender.schedule.idleTimeNs()).toBeGreaterThan(0);
    harness.commands.offer({ kind: 'close-send-endpoint', endpointId: 1 });
    expect(harness.sender.schedule.idleTimeNs()).toBe(IDLE_RUNNABLE);
    harness.pass();
    harness.pass();
    expect(harness.sender.schedule.idleTimeNs()).toBeGreaterThan(0);
    harness.world.step(500 * MS);
    harness.sender.schedule.hasParked = true;
    harness.pass();
    expect(harness.system('SENDER_MAX_CYCLE_TIME')).toBe(1 * MS);
  });

  it('executes one command per pass and returns 0 when idle', () => {
    const { harness } = connected();
    harness.run(10 * MS);
    expect(harness.pass()).toBe(0);
    harness.commands.offer({ kind: 'remove-publication', registrationId: 1 });
    harness.commands.offer({ kind: 'remove-publication', registrationId: 2 });
    expect(harness.pass()).toBe(1);
    expect(harness.take('publication-released')).toHaveLength(1);
    expect(harness.pass()).toBe(1);
  });

  it('continues with other streams if the log of one is corrupt', () => {
    const { harness, peer, publication } = connected();
    const other = harness.add();
    new AtomicCounter(harness.values, publication.spec.senderPositionCounterId).set(-TERM_LENGTH);
    peer.sendStatusMessage({ sessionId: other.spec.sessionId });
    harness.run(ROUND_TRIP);
    other.publish(100);
    harness.run(1.5 * SECOND);
    expect(peer.takeData()).toHaveLength(1);
    expect(harness.take('agent-error')).toHaveLength(2);
  });

  it('records its duration', () => {
    const { harness } = connected();
    harness.run(300 * MS, 150 * MS);
    expect(harness.system('SENDER_MAX_CYCLE_TIME')).toBe(150 * MS);
    expect(harness.system('SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED')).toBe(2);
  });
});

describe('a removed publication', () => {
  it('stops sending, releases its log and reports it', () => {
    const { harness, peer, publication } = connected();
    const { registrationId } = publication.spec;
    harness.command({ kind: 'remove-publication', registrationId });
    expect(harness.take('publication-released')).toEqual([{ kind: 'publication-released', registrationId }]);
    publication.publish(100);
    peer.sendStatusMessage();
    harness.run(SECOND);
    expect(peer.frames).toEqual([]);
  });

  it('is reported also if it could not be added', () => {
    const harness = new SenderHarness();
    harness.open();
    const publication = harness.create();
    const broken = { ...publication.spec, logPath: '/dev/shm/aeron/publications/none' };
    harness.command({ kind: 'add-publication', publication: broken });
    expect(harness.take('agent-error')).toMatchObject([{ role: 'sender', code: 'FILE_ACCESS' }]);
    harness.command({ kind: 'add-publication', publication: { ...publication.spec, termLength: 2 * TERM_LENGTH } });
    expect(harness.take('agent-error')).toMatchObject([{ code: 'LOG_BUFFER_CORRUPT' }]);
    harness.command({ kind: 'add-publication', publication: { ...publication.spec, endpointId: 1 } });
    expect(harness.take('agent-error')).toMatchObject([{ message: 'unknown send channel endpoint: endpointId=1' }]);
    harness.command({ kind: 'remove-publication', registrationId: publication.spec.registrationId });
    expect(harness.take('publication-released')).toHaveLength(1);
  });

  it('is reported later if the queue to the conductor is full', () => {
    const harness = new SenderHarness({ conductorCapacity: 2 });
    harness.open();
    harness.isConductorAwake = false;
    for (let registrationId = 1; registrationId <= 10; registrationId++) {
      harness.command({ kind: 'remove-publication', registrationId });
    }
    expect(harness.system('CONDUCTOR_PROXY_FAILS')).toBeGreaterThan(0);
    harness.isConductorAwake = true;
    harness.run(20 * MS);
    const released = harness.take('publication-released').map(({ registrationId }) => registrationId);
    expect(released).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });
});

it('a closed sender releases logs and sockets', () => {
  const { harness } = connected();
  const counts = harness.world.network.counts;
  harness.run(MS);
  harness.sender.onClose();
  const before = counts.delivered;
  harness.peers[0]?.sendStatusMessage();
  harness.world.step(1 * MS);
  expect([counts.delivered, counts.unreachable]).toEqual([before, 1]);
});
