// SPDX-License-Identifier: Apache-2.0
import { endOfStreamPosition, isConnected } from '@aeron/codecs/internal';
import { readLogParameters } from '@aeron/codecs/testing/read-log-parameters';
import { INT64_MAX_AS_NUMBER } from '@aeron/core/internal';
import { onlyEvent } from '../testing/conductor-harness.ts';
import {
  CLIENT,
  ENDPOINT,
  eventNames,
  type FixturePublication,
  NetworkFixture,
  rejection,
  STREAM,
  TERM_LENGTH,
} from '../testing/network-fixture.ts';
import { IDLE_POLL_INTERVAL_NS, POLL_ALL_MAX_STREAMS, POLLS_UNTIL_IDLE } from './stream-job.ts';

const WINDOW = TERM_LENGTH / 2;

/** As the sender reports receivers. */
function connect({ state }: FixturePublication, isConnected = true): void {
  state.hasReceivers = isConnected;
  state.hasRequiredReceivers = isConnected;
}

describe('with many idle publications', () => {
  it('the conductor updates a publication immediately if the sender wakes it, and the others round-robin', () => {
    const fixture = new NetworkFixture({}, 1024);
    const all = Array.from({ length: POLL_ALL_MAX_STREAMS + 6 }, (_, i) =>
      fixture.publication(ENDPOINT, { streamId: STREAM + i }),
    );
    for (const publication of all) {
      connect(publication);
    }
    for (let i = 0; i < 2 * POLLS_UNTIL_IDLE; i++) {
      fixture.driver.conductor.doWork();
    }
    const follows = (publication: FixturePublication): boolean =>
      publication.publisherLimit.get() === publication.senderPosition.get() + WINDOW;
    const advance = (publication: FixturePublication): void =>
      publication.senderPosition.set(publication.senderPosition.get() + 64);
    expect(all.every(follows)).toBe(true);
    const called = all.filter((_, index) => index % 2 === 0);
    const others = all.filter((_, index) => index % 2 === 1);
    all.forEach(advance);
    for (const { state } of called) {
      state.wakeConductor();
    }
    fixture.driver.conductor.doWork();
    expect(called.every(follows)).toBe(true);
    expect(others.some(follows)).toBe(false);
    fixture.driver.world.step(IDLE_POLL_INTERVAL_NS);
    fixture.driver.conductor.doWork();
    expect(all.every(follows)).toBe(true);
  });
});

describe('adding a network publication', () => {
  it('opens sockets, creates log and counters in the order of Java Aeron, notifies the sender, then the client', () => {
    const fixture = new NetworkFixture();
    const events = fixture.addPublication();
    expect(eventNames(events)).toEqual(['ON_COUNTER_READY', 'ON_PUBLICATION_READY']);
    expect(fixture.agents.commands.map(({ kind }) => kind)).toEqual(['open-send-endpoint', 'add-publication']);
    const event = onlyEvent(events, 'ON_PUBLICATION_READY');
    const stream = `${event['registrationId']} ${event['sessionId']} ${STREAM} ${ENDPOINT}`;
    const status = Number(event['channelStatusCounterId']);
    const [sockets, heartbeat, ...ofStream] = [
      fixture.labels().slice(0, 2),
      fixture.labels()[2],
      ...fixture.labels().slice(3),
    ];
    expect(sockets?.[0]).toMatch(/^snd-channel: aeron:udp\?endpoint=127\.0\.0\.1:40123 (127\.0\.0\.1|0\.0\.0\.0):\d+$/);
    expect(sockets?.[1]).toMatch(new RegExp(`^snd-local-sockaddr: ${status} [0-9.]+:\\d+$`));
    expect(heartbeat).toBe(`client-heartbeat: id=${CLIENT}`);
    expect(ofStream).toEqual([
      `pub-pos (concurrent): ${stream}`,
      `pub-lmt: ${stream}`,
      `snd-pos: ${stream}`,
      `snd-lmt: ${stream}`,
      `snd-bpe: ${stream}`,
      `snd-naks-received: ${stream}`,
      `log-mem: ${stream}`,
    ]);
    expect(fixture.driver.counterValue(status)).toBe(1);
    expect(fixture.errors).toEqual([]);
  });

  it('has counters for the receivers and the destinations of a multi-destination channel', () => {
    const fixture = new NetworkFixture();
    fixture.exclusivePublication('aeron:udp?control=127.0.0.1:40200|control-mode=dynamic|fc=min,g:/2');
    expect(fixture.labels().map((label) => label.split(':')[0])).toEqual([
      'snd-channel',
      'snd-local-sockaddr',
      'mdc-num-dest',
      'client-heartbeat',
      'fc-receivers',
      'pub-pos (exclusive)',
      'pub-lmt',
      'snd-pos',
      'snd-lmt',
      'snd-bpe',
      'snd-naks-received',
      'log-mem',
    ]);
    const { publication } = fixture.agents.last('add-publication');
    expect(publication).toMatchObject({ flowControl: 'min,g:/2', isMulticastSemantics: true });
    expect(publication.flowControlReceiversCounterId).toBeGreaterThan(0);
  });

  it('writes the parameters of the stream to its log', () => {
    const fixture = new NetworkFixture({ socketSendBufferLength: '96k', socketReceiveBufferLength: '160k' });
    const channel =
      'aeron:udp?endpoint=224.20.30.39:40456|interface=127.0.0.1|term-length=128k|mtu=4k|pub-wnd=32k|linger=7s|eos=false' +
      '|ssc=true|max-resend=5|tags=1,2|sparse=false|session-id=99|init-term-id=3|term-id=5|term-offset=64' +
      '|untethered-window-limit-timeout=1s|untethered-linger-timeout=2s|untethered-resting-timeout=3s';
    const { log, correlationId, senderPosition, publisherLimit, spec } = fixture.exclusivePublication(channel);
    expect(readLogParameters(log.metadata)).toMatchObject({
      type: 1,
      correlationId,
      sessionId: 99,
      streamId: STREAM,
      termLength: 128 * 1024,
      mtuLength: 4096,
      initialTermId: 3,
      termOffset: 64,
      publicationWindowLength: 32 * 1024,
      socketSndbufLength: 96 * 1024,
      socketRcvbufLength: 160 * 1024,
      osDefaultSocketSndbufLength: 212_992,
      osMaxSocketRcvbufLength: 425_984,
      lingerTimeoutNs: 7e9,
      maxResend: 5,
      entityTag: 2n,
      group: true,
      signalEos: false,
      sparse: false,
      spiesSimulateConnection: true,
      isResponse: false,
      untetheredWindowLimitTimeoutNs: 1e9,
      untetheredLingerTimeoutNs: 2e9,
      untetheredRestingTimeoutNs: 3e9,
    });
    const start = 2 * 128 * 1024 + 64;
    expect(senderPosition.get()).toBe(start);
    expect(publisherLimit.get()).toBe(start);
    expect(spec).toMatchObject({ signalEos: false, maxResend: 5, position: { termId: 5, termOffset: 64 } });
  });

  it('shares the publication of the same stream, but no exclusive one and no other endpoint', () => {
    const fixture = new NetworkFixture();
    const first = fixture.publication();
    const joined = fixture.publication(`${ENDPOINT}|mtu=1408|term-length=64k`);
    expect(joined.registrationId).toBe(first.registrationId);
    const others = [
      fixture.exclusivePublication(),
      fixture.publication('aeron:udp?endpoint=127.0.0.1:40124'),
      fixture.publication('aeron:udp?endpoint=localhost:40123'),
      fixture.publication(ENDPOINT, { streamId: STREAM + 1 }),
    ];
    expect(new Set(others.map(({ registrationId }) => registrationId)).size).toBe(4);
    expect(fixture.agents.of('open-send-endpoint')).toHaveLength(3);
    expect(others[0]?.spec.endpointId).toBe(first.spec.endpointId);
  });

  const CONFLICTS: readonly [channel: string, errorCode: number, message: RegExp][] = [
    [`${ENDPOINT}|mtu=4k`, 11, /mtu/],
    [`${ENDPOINT}|term-length=128k`, 11, /term/],
    [`${ENDPOINT}|session-id=5`, 11, /session/],
    [`${ENDPOINT}|init-term-id=1|term-id=1|term-offset=0`, 11, /term/],
    [`${ENDPOINT}|ssc=true`, 11, /spiesSimulateConnection/],
    [`${ENDPOINT}|so-sndbuf=64k`, 1, /so-sndbuf/],
    [`${ENDPOINT}|so-rcvbuf=64k`, 1, /so-rcvbuf/],
    [`${ENDPOINT}|channel-snd-ts-offset=0`, 1, /channel-snd-ts-offset/],
    ['aeron:udp?endpoint=127.0.0.1:0', 11, /port=0/],
    ['aeron:udp?control=127.0.0.1:40200', 11, /control/],
    ['aeron:udp?control-mode=dynamic|endpoint=127.0.0.1:40123', 1, /control/],
    ['aeron:udp?control-mode=response|control=127.0.0.1:40200', 11, /response-correlation-id/],
    ['aeron:udp?control-mode=response|control=127.0.0.1:40200|response-correlation-id=5', 11, /not found/],
    [`${ENDPOINT}|response-correlation-id=12345`, 11, /response subscription/],
    [`${ENDPOINT}|fc=min`, 11, /unicast flow control/],
    ['aeron:udp?endpoint=224.20.30.39:40456|interface=127.0.0.1|fc=best', 11, /fc=best/],
    ['aeron:udp?endpoint=127.0.0.1:40177|mtu=59968|term-length=1m|so-sndbuf=32k', 11, /SO_SNDBUF/],
    ['aeron:udp', 1, /endpoint/],
    ['aeron:udp?tags=77', 1, /tag/],
    ['aeron:udp?endpoint=nowhere:40123', 1, /nowhere/],
  ];

  it.each(CONFLICTS)('rejects %s', (channel, errorCode, message) => {
    const fixture = new NetworkFixture();
    fixture.publication(`${ENDPOINT}|session-id=4`);
    const before = fixture.labels();
    const response = rejection(fixture.addPublication(channel));
    expect(response.errorCode).toBe(errorCode);
    expect(response.message).toMatch(message);
    expect(fixture.labels()).toEqual(before);
    expect(fixture.driver.logFiles()).toHaveLength(1);
    expect(fixture.errors).toHaveLength(1);
  });

  it('rejects a session id while it is in use or lingers', () => {
    const fixture = new NetworkFixture();
    const channel = `${ENDPOINT}|session-id=4|linger=1s`;
    const first = fixture.exclusivePublication(channel);
    expect(rejection(fixture.addExclusivePublication(channel))).toMatchObject({
      errorCode: 1,
      message: expect.stringContaining('sessionId=4'),
    });
    fixture.exclusivePublication(`aeron:udp?endpoint=127.0.0.1:40124|session-id=4`);
    fixture.exclusivePublication(channel, { streamId: STREAM + 1 });
    fixture.remove('PUBLICATION', first.registrationId);
    fixture.elapse(500);
    expect(rejection(fixture.addExclusivePublication(channel)).errorCode).toBe(1);
    fixture.elapse(1000);
    fixture.exclusivePublication(channel);
  });

  it('reports errors of the operating system and releases everything', () => {
    const fixture = new NetworkFixture();
    fixture.agents.respondsAutomatically = false;
    fixture.driver.send('ADD_PUBLICATION', { clientId: CLIENT, streamId: STREAM, channel: ENDPOINT });
    fixture.passes();
    const { endpointId } = fixture.agents.last('open-send-endpoint');
    fixture.agents.fromSender({
      kind: 'endpoint-failed',
      endpointId,
      destinationId: -1,
      message: 'address in use',
      osCode: 'EADDRINUSE',
    });
    fixture.driver.settle();
    const { errorCode, message } = rejection(fixture.driver.events());
    expect(errorCode).toBe(11);
    expect(message).toContain('address in use');
    expect(message).toContain(ENDPOINT);
    expect(fixture.labels()).toEqual([]);
    expect(fixture.driver.logFiles()).toEqual([]);
    fixture.agents.respondsAutomatically = true;
    fixture.publication();
  });

  it('leaves nothing behind if all counters are in use', () => {
    const needed = 8;
    const fixture = new NetworkFixture({}, 46 + needed);
    const { errorCode } = rejection(fixture.addPublication());
    expect(errorCode).toBe(11);
    fixture.elapse(2000);
    expect(fixture.labels()).toEqual([`client-heartbeat: id=${CLIENT}`]);
    expect(fixture.driver.logFiles()).toEqual([]);
    expect(fixture.agents.of('close-send-endpoint')).toHaveLength(1);
  });

  it('finds an endpoint by its tag, and rejects a tag with a different channel', () => {
    const fixture = new NetworkFixture();
    const first = fixture.publication(`${ENDPOINT}|tags=1`);
    const second = fixture.exclusivePublication('aeron:udp?tags=1');
    expect(second.spec.endpointId).toBe(first.spec.endpointId);
    for (const clash of [
      'aeron:udp?endpoint=127.0.0.1:40199|tags=1',
      `${ENDPOINT}|tags=1|control-mode=dynamic|control=127.0.0.1:40200`,
    ]) {
      expect(rejection(fixture.addExclusivePublication(clash))).toMatchObject({
        errorCode: 11,
        message: expect.stringContaining('tag'),
      });
    }
  });

  it('copies the session of the publication with that entity tag', () => {
    const fixture = new NetworkFixture();
    const first = fixture.publication(`${ENDPOINT}|tags=1,20|mtu=2k|term-length=128k`);
    const other = 'aeron:udp?endpoint=127.0.0.1:40124|session-id=tag:20';
    expect(fixture.publication(other).spec).toMatchObject({
      sessionId: first.sessionId,
      mtuLength: 2048,
      termLength: 128 * 1024,
    });
    expect(rejection(fixture.addPublication(`${ENDPOINT}|tags=5,20`)).errorCode).toBe(1);
    expect(rejection(fixture.addPublication(`${ENDPOINT}|session-id=tag:21`)).errorCode).toBe(1);
  });

  it('does not wait for an endpoint that is closing: the client must retry', () => {
    const fixture = new NetworkFixture();
    const { registrationId, spec } = fixture.publication(`${ENDPOINT}|linger=0`);
    fixture.agents.respondsAutomatically = false;
    fixture.remove('PUBLICATION', registrationId);
    fixture.elapse(500);
    fixture.agents.fromSender({ kind: 'publication-released', registrationId });
    fixture.elapse(200);
    expect(fixture.agents.of('close-send-endpoint')).toHaveLength(1);
    expect(fixture.labelsOf(6)).toHaveLength(1);
    expect(rejection(fixture.addPublication()).errorCode).toBe(10);
    expect(fixture.errors).toEqual([]); // not reported as an error
    fixture.agents.fromSender({ kind: 'endpoint-closed', endpointId: spec.endpointId });
    fixture.agents.respondsAutomatically = true;
    fixture.driver.settle();
    expect(fixture.labelsOf(6)).toHaveLength(0);
    expect(fixture.publication().spec.endpointId).not.toBe(spec.endpointId);
  });
});

describe('a network publication', () => {
  it('can be written one window ahead of the sender while it has receivers', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    expect(publication.publisherLimit.get()).toBe(0);
    connect(publication);
    fixture.driver.settle();
    expect(publication.publisherLimit.get()).toBe(WINDOW);
    expect(isConnected(publication.log.metadata)).toBe(true);
    fixture.driver.publish(publication.logFileName, 8192);
    publication.senderPosition.set(8192);
    fixture.driver.settle();
    expect(publication.publisherLimit.get()).toBe(8192 + WINDOW);
    const position = fixture.labelsOf(12)[0];
    expect(position).toContain('pub-pos');
    connect(publication, false);
    fixture.driver.settle();
    expect(publication.publisherLimit.get()).toBe(8192);
    expect(isConnected(publication.log.metadata)).toBe(false);
  });

  it('is not connected without the receivers that flow control requires', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    publication.state.hasReceivers = true;
    fixture.driver.settle();
    expect(isConnected(publication.log.metadata)).toBe(false);
    expect(publication.publisherLimit.get()).toBe(0);
  });

  it('never lets the publisher write to a term that is not zeroed', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    connect(publication);
    fixture.driver.settle();
    const { terms } = publication.log;
    for (const end of [1, 2, 3, 4, 5, 6, 7, 8]) {
      fixture.driver.publish(publication.logFileName, (end * TERM_LENGTH) / 2);
      const sent = (end * TERM_LENGTH) / 2;
      publication.senderPosition.set(sent);
      for (let pass = 0; pass < 4; pass++) {
        fixture.driver.conductor.doWork();
        const limit = publication.publisherLimit.get();
        const from = Math.max(sent, limit - WINDOW);
        for (let position = from; position < limit; position += 4096) {
          const term = terms[Math.floor(position / TERM_LENGTH) % 3];
          expect(term?.getInt32(position % TERM_LENGTH)).toBe(0);
        }
      }
      expect(publication.publisherLimit.get()).toBe(sent + WINDOW);
    }
  });

  it('unblocks a publisher, but not an exclusive one', () => {
    const fixture = new NetworkFixture({ publicationUnblockTimeoutNs: '11s' });
    for (const publication of [fixture.publication(), fixture.exclusivePublication()]) {
      connect(publication);
      fixture.driver.settle();
      fixture.driver.publish(publication.logFileName, 1024);
      publication.senderPosition.set(1024);
      // A claim that was never committed.
      publication.log.metadata.getAndAddInt32(0, 256);
      publication.log.terms[0]?.putInt32(1024, -256);
    }
    const unblocked = fixture.driver.systemCounters.get('UNBLOCKED_PUBLICATIONS');
    fixture.elapse(10_000);
    expect(unblocked.get()).toBe(0);
    fixture.elapse(3000);
    expect(unblocked.get()).toBe(1);
  });

  it('unblocks the message of a dead publisher while it drains', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    connect(publication);
    fixture.driver.settle();
    publication.log.metadata.getAndAddInt32(0, 256);
    publication.log.terms[0]?.putInt32(0, -256); // a claim that was never committed
    fixture.remove('PUBLICATION', publication.registrationId);
    fixture.elapse(200);
    expect(fixture.driver.systemCounters.get('UNBLOCKED_PUBLICATIONS').get()).toBe(1);
    expect(publication.log.terms[0]?.getInt32(0)).toBe(256);
  });

  it('drains, lingers, and ends when the sender has released it', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '1s' });
    const publication = fixture.publication();
    connect(publication);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 2048);
    fixture.agents.respondsAutomatically = false;
    fixture.remove('PUBLICATION', publication.registrationId);
    expect(endOfStreamPosition(publication.log.metadata)).toBe(2048);
    expect(publication.publisherLimit.get()).toBe(2048);
    fixture.elapse(1000);
    expect(publication.state.isEndOfStream).toBe(false); // the sender is behind
    publication.senderPosition.set(2048);
    fixture.elapse(200);
    expect(publication.state.isEndOfStream).toBe(true);
    expect(fixture.agents.of('remove-publication')).toHaveLength(0);
    fixture.elapse(1200);
    expect(fixture.agents.of('remove-publication')).toHaveLength(1);
    fixture.elapse(1000);
    expect(fixture.labelsOf(1)).toHaveLength(1); // the sender can still use its counters
    expect(fixture.driver.logFiles()).toHaveLength(1);
    fixture.agents.fromSender({ kind: 'publication-released', registrationId: publication.registrationId });
    fixture.elapse(200);
    expect(fixture.labelsOf(1)).toHaveLength(0);
    expect(fixture.driver.logFiles()).toEqual([]);
  });

  it('does not drain without receivers', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '1s' });
    const publication = fixture.publication();
    connect(publication);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 2048);
    fixture.remove('PUBLICATION', publication.registrationId);
    connect(publication, false);
    fixture.elapse(1500);
    expect(fixture.labelsOf(1)).toHaveLength(0);
  });

  it('ends without lingering if its only receiver has acknowledged the end', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '60s' });
    const publication = fixture.publication();
    fixture.remove('PUBLICATION', publication.registrationId);
    fixture.elapse(500);
    expect(fixture.labelsOf(1)).toHaveLength(1);
    publication.state.hasUnicastEos = true;
    fixture.elapse(300);
    expect(fixture.labelsOf(1)).toHaveLength(0);
  });

  it('stays active while another client uses it', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '0' });
    const first = fixture.publication();
    const second = fixture.publication();
    fixture.remove('PUBLICATION', first.correlationId);
    fixture.elapse(1000);
    expect(first.state.isEndOfStream).toBe(false);
    expect(endOfStreamPosition(first.log.metadata)).toBe(INT64_MAX_AS_NUMBER);
    fixture.remove('PUBLICATION', second.correlationId);
    fixture.elapse(1000);
    expect(fixture.labelsOf(1)).toHaveLength(0);
    expect(fixture.agents.of('close-send-endpoint')).toHaveLength(1);
  });

  it('ends immediately if it is revoked', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '60s' });
    const publication = fixture.exclusivePublication();
    connect(publication);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 4096);
    fixture.driver.run('REMOVE_PUBLICATION', {
      clientId: CLIENT,
      registrationId: publication.registrationId,
      flags: 1,
    });
    fixture.elapse(200);
    expect(publication.state.isRevoked).toBe(true);
    expect(publication.state.isEndOfStream).toBe(true);
    expect(isConnected(publication.log.metadata)).toBe(false);
    expect(endOfStreamPosition(publication.log.metadata)).toBe(4096);
    expect(fixture.driver.systemCounters.get('PUBLICATIONS_REVOKED').get()).toBe(1);
    expect(fixture.labelsOf(1)).toHaveLength(1);
  });

  it('shows its end position to all clients when it is revoked', () => {
    const fixture = new NetworkFixture();
    const publication = fixture.publication();
    fixture.publication(); // another client
    connect(publication);
    fixture.driver.settle();
    fixture.driver.publish(publication.logFileName, 4096);
    fixture.driver.run('REMOVE_PUBLICATION', {
      clientId: CLIENT,
      registrationId: publication.correlationId,
      flags: 1,
    });
    expect(endOfStreamPosition(publication.log.metadata)).toBe(INT64_MAX_AS_NUMBER);
    fixture.elapse(200);
    expect(endOfStreamPosition(publication.log.metadata)).toBe(4096);
  });

  it('ends if its log is corrupt, and no other publication does', () => {
    const fixture = new NetworkFixture();
    const [broken, sound] = [fixture.publication(), fixture.exclusivePublication()];
    for (const publication of [broken, sound]) {
      connect(publication);
    }
    fixture.driver.settle();
    broken.log.metadata.putInt32(24, -7); // number of the active term
    fixture.driver.settle();
    fixture.elapse(300);
    expect(broken.state.isEndOfStream).toBe(true);
    expect(isConnected(broken.log.metadata)).toBe(false);
    expect(fixture.errors.length).toBeGreaterThan(0);
    sound.senderPosition.set(1024);
    fixture.driver.settle();
    expect(sound.publisherLimit.get()).toBe(1024 + WINDOW);
  });

  it('reports errors of receivers to its clients', () => {
    const fixture = new NetworkFixture();
    const { registrationId, sessionId } = fixture.publication();
    fixture.agents.fromSender({
      kind: 'publication-error',
      registrationId,
      destinationId: 17,
      sessionId,
      streamId: STREAM,
      receiverId: -5n,
      groupTag: 8n,
      errorCode: 13,
      message: 'not wanted',
      sourceAddress: { family: 'IPv4', address: '10.0.0.7', port: 999 },
    });
    fixture.driver.settle();
    expect(onlyEvent(fixture.driver.events(), 'ON_PUBLICATION_ERROR')).toMatchObject({
      registrationId,
      destinationRegistrationId: 17,
      sessionId,
      streamId: STREAM,
      receiverId: -5n,
      groupTag: 8n,
      errorCode: 13,
      sourcePort: 999,
    });
    expect(fixture.errors).toEqual([expect.stringContaining('errorMessage=not wanted')]);
  });

  it('is removed with its client', () => {
    const fixture = new NetworkFixture({ publicationLingerTimeoutNs: '1s', clientLivenessTimeoutNs: '2s' });
    fixture.publication();
    fixture.driver.elapse(6000);
    expect(fixture.labels()).toEqual([]);
    expect(fixture.driver.logFiles()).toEqual([]);
  });
});
