// SPDX-License-Identifier: Apache-2.0

import { endOfStreamPosition, isConnected, LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET } from '@aeron/codecs/internal';
import { AtomicBuffer, CountersManager, ManagedResources, Schedule } from '@aeron/core/internal';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import { NO_DRIVER_EVENTS } from '../status/driver-events.ts';
import { wholeLogReservation } from '../testing/flow-fixtures.ts';
import { DEFAULT_PUBLICATION_PARAMS, IpcLog, TERM_LENGTH } from '../testing/ipc-log.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { IpcPublication } from './ipc-publication.ts';
import { LogMemoryManager } from './log-memory.ts';
import { SubscriptionLink } from './subscription-link.ts';

const SECOND = 1e9;
const UNBLOCK_NS = 15 * SECOND;
const LIVENESS_NS = 10 * SECOND;

/** Logs what the publication does to its environment. */
class Environment {
  readonly errors: Error[] = [];
  readonly subscriptionLinks = new ManagedResources<SubscriptionLink>(() => undefined);
  readonly dependencies: ConductorDependencies;
  readonly #log: string[] = [];

  constructor() {
    const note = (what: string) => () => void this.#log.push(what);
    const clock = { nanoTime: () => 0, epochMs: () => 0 };
    const [metadata, values] = [AtomicBuffer.allocate(16 * 512), AtomicBuffer.allocate(16 * 128)];
    const dependencies = {
      config: { publicationUnblockTimeoutNs: UNBLOCK_NS, imageLivenessTimeoutNs: LIVENESS_NS },
      clock,
      schedule: new Schedule({ clock }),
      events: NO_DRIVER_EVENTS,
      counters: new CountersManager(metadata, values, { epochClock: clock }),
      subscriptionLinks: this.subscriptionLinks,
      sessionIds: { remove: note('ended') },
      nativeProxy: { free: note('free log') },
      logMemoryManager: new LogMemoryManager(4096),
      resources: {},
      clientProxy: {
        wakeClients: () => undefined,
        send: (name: string) => note(name.replace(/^ON_|_IMAGE$/g, '').toLowerCase())(),
        onPublicationError: ({ message }: { readonly message: string }) => note(`rejected ${message}`)(),
      },
      increment: (name: string) => note(name)(),
      isClientPaused: () => false,
      tickWithin: () => undefined,
      onError: (error: Error) => {
        this.errors.push(error);
      },
    };
    this.dependencies = dependencies as unknown as ConductorDependencies;
  }

  /** The values of the position counters that the publication has allocated. */
  newPositions(): number[] {
    const positions: number[] = [];
    this.dependencies.counters.forEach((value) => void positions.push(value));
    return positions;
  }

  /** What was logged since the last call. */
  take(): string[] {
    return this.#log.splice(0);
  }
}

function fixture(overrides: { isExclusive?: boolean } = {}) {
  const isExclusive = overrides.isExclusive ?? false;
  const log = new IpcLog(undefined, isExclusive);
  const environment = new Environment();
  const publication = new IpcPublication(
    {
      registrationId: 1,
      channel: 'aeron:ipc',
      streamId: 3,
      sessionId: 2,
      isExclusive,
      params: DEFAULT_PUBLICATION_PARAMS,
      start: log.start,
      log: log.mapped,
      reservation: wholeLogReservation(),
      counters: { logMemory: log.newCounter(), publisherPosition: log.newCounter(), publisherLimit: log.newCounter() },
    },
    environment.dependencies,
  );
  publication.incRef(true);
  const subscribe = (params: Partial<SubscriptionParams> = {}) => {
    const link = new SubscriptionLink(
      {
        kind: 'ipc',
        registrationId: 10,
        streamId: 3,
        channel: 'aeron:ipc',
        client: {
          clientId: 1,
          hasTimedOut: false,
          freeCounter: (counter: { close(): void }) => counter.close(),
        } as never,
        params: { isTether: true, isRejoin: true, untetheredFromUri: {}, ...params } as SubscriptionParams,
      },
      NO_DRIVER_EVENTS,
    );
    const position = log.newCounter();
    position.set(publication.joinPositionOf(link));
    link.link(publication, position);
    publication.addSubscriber(link, position);
    environment.subscriptionLinks.add(link);
    return { link, position };
  };
  return { log, environment, publication, subscribe };
}

describe('IpcPublication', () => {
  it('is connected while it has subscribers', () => {
    const { log, publication, subscribe } = fixture();
    const states = [isConnected(log.mapped.metadata)];
    const { link } = subscribe();
    states.push(isConnected(log.mapped.metadata));
    link.close();
    states.push(isConnected(log.mapped.metadata));
    expect(states).toEqual([false, true, false]);
    expect(publication.state).toBe('ACTIVE');
  });

  it('drains, lingers and is done after its last publisher was closed', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position } = subscribe();
    publication.track();
    log.publishToPosition(4096);
    publication.decRef(true);
    expect(publication.state).toBe('DRAINING');
    expect(endOfStreamPosition(log.mapped.metadata)).toBe(4096);
    expect(publication.isAcceptingSubscriptions).toBe(true);
    publication.onTimeEvent(SECOND);
    expect(publication.state).toBe('DRAINING');
    position.set(4096);
    expect(publication.isAcceptingSubscriptions).toBe(false);
    publication.onTimeEvent(2 * SECOND);
    expect([publication.state, publication.hasReachedEndOfLife]).toEqual(['LINGER', false]);
    publication.onTimeEvent(3 * SECOND);
    expect([publication.state, publication.hasReachedEndOfLife]).toEqual(['DONE', true]);
    publication.close();
    expect(environment.take()).toEqual(['ended', 'unavailable', 'free log']);
    expect(position.isClosed).toBe(true);
  });

  it('stays active while one of several publishers uses it', () => {
    const { publication } = fixture();
    publication.incRef(true);
    publication.decRef(true);
    publication.onTimeEvent(SECOND);
    expect(publication.state).toBe('ACTIVE');
  });

  it('ends at the next tick if revoked, without waiting for subscribers, and lingers while it is used', () => {
    const { log, environment, publication, subscribe } = fixture();
    subscribe();
    publication.track();
    log.publishToPosition(4096);
    publication.revoke();
    expect(publication.state).toBe('ACTIVE');
    publication.onTimeEvent(SECOND);
    expect(publication.state).toBe('LINGER');
    expect(endOfStreamPosition(log.mapped.metadata)).toBe(4096);
    expect(isConnected(log.mapped.metadata)).toBe(false);
    publication.onTimeEvent(2 * SECOND);
    expect(publication.state).toBe('LINGER');
    publication.decRef(true);
    publication.onTimeEvent(3 * SECOND);
    expect(publication.state).toBe('DONE');
    expect(environment.take()).toEqual(['ended', 'unavailable', 'PUBLICATIONS_REVOKED']);
  });

  it('is also revoked if its last publisher is closed', () => {
    const { environment, publication } = fixture();
    publication.revoke();
    publication.decRef(true);
    expect(publication.state).toBe('ACTIVE');
    publication.onTimeEvent(SECOND);
    publication.onTimeEvent(2 * SECOND);
    expect(publication.state).toBe('DONE');
    expect(environment.take()).toEqual(['ended', 'PUBLICATIONS_REVOKED']);
  });

  it('skips the unfinished message of a dead publisher after the timeout', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position } = subscribe();
    publication.track();
    const blockedAt = log.publish(100);
    log.claimAndDie(100);
    const behind = log.publish(100);
    position.set(blockedAt);
    publication.track();
    publication.onTimeEvent(SECOND);
    publication.onTimeEvent(SECOND + UNBLOCK_NS);
    expect(log.frameLengthAt(blockedAt)).toBeLessThanOrEqual(0);
    publication.onTimeEvent(SECOND + UNBLOCK_NS + 1);
    expect(log.frameLengthAt(blockedAt)).toBeGreaterThan(0);
    expect(behind).toBeGreaterThan(blockedAt);
    expect(environment.take()).toEqual(['UNBLOCKED_PUBLICATIONS']);
  });

  it('restarts the timeout whenever the subscribers move', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position } = subscribe();
    publication.track();
    const first = log.publish(100);
    log.claimAndDie(100);
    publication.onTimeEvent(SECOND);
    position.set(first);
    publication.track();
    publication.onTimeEvent(2 * SECOND + UNBLOCK_NS);
    expect(environment.take()).toEqual([]);
  });

  it('does not unblock an exclusive publication while it is active', () => {
    const { log, environment, publication, subscribe } = fixture({ isExclusive: true });
    subscribe();
    publication.track();
    log.claimAndDie(100);
    publication.onTimeEvent(SECOND);
    publication.onTimeEvent(SECOND + 2 * UNBLOCK_NS);
    expect(environment.take()).toEqual([]);
  });

  it('unblocks at every tick while draining, so that a dead publisher does not keep subscribers waiting', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position } = subscribe();
    publication.track();
    const end = log.claimAndDie(100);
    publication.decRef(true);
    publication.onTimeEvent(SECOND);
    expect(environment.take()).toEqual(['UNBLOCKED_PUBLICATIONS']);
    position.set(end);
    publication.onTimeEvent(2 * SECOND);
    expect(publication.state).toBe('LINGER');
  });

  it('also unblocks a message that subscribers reach while draining', () => {
    const { log, environment, publication, subscribe } = fixture({ isExclusive: true });
    const { position } = subscribe();
    const blockedAt = log.publish(100);
    log.claimAndDie(100);
    const end = log.publish(100);
    publication.decRef(true);
    publication.onTimeEvent(SECOND);
    expect(environment.take()).toEqual([]);
    position.set(blockedAt);
    publication.onTimeEvent(2 * SECOND);
    expect(environment.take()).toEqual(['UNBLOCKED_PUBLICATIONS']);
    position.set(end);
    publication.onTimeEvent(3 * SECOND);
    expect(publication.state).toBe('LINGER');
  });

  it('skips a last message without header while draining, after the timeout', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position } = subscribe();
    const blockedAt = log.publish(100);
    const end = log.simulateCrashAfterClaim(100);
    publication.decRef(true);
    position.set(blockedAt);
    publication.onTimeEvent(SECOND);
    publication.onTimeEvent(SECOND + UNBLOCK_NS);
    expect(environment.take()).toEqual([]);
    publication.onTimeEvent(SECOND + UNBLOCK_NS + 1);
    expect(environment.take()).toEqual(['UNBLOCKED_PUBLICATIONS']);
    expect(log.frameLengthAt(blockedAt)).toBe(end - blockedAt);
    position.set(end);
    publication.onTimeEvent(SECOND + UNBLOCK_NS + 2);
    expect(publication.state).toBe('LINGER');
  });

  it('removes all subscribers when rejected, and links them again after the cool-down', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { link, position } = subscribe();
    publication.reject('no more', SECOND);
    expect(environment.take()).toEqual(['rejected no more', 'unavailable']);
    expect(isConnected(log.mapped.metadata)).toBe(false);
    expect(link.isLinked(publication)).toBe(false);
    expect(position.isClosed).toBe(true);
    expect(publication.isAcceptingSubscriptions).toBe(false);
    publication.onTimeEvent(SECOND + LIVENESS_NS);
    expect(environment.take()).toEqual([]);
    publication.onTimeEvent(SECOND + LIVENESS_NS + 1);
    expect(environment.take()).toEqual(['available']);
    expect(publication.isAcceptingSubscriptions).toBe(true);
  });

  it('extends the cool-down when rejected again, and notifies the publisher again', () => {
    const { environment, publication } = fixture();
    publication.reject('a', SECOND);
    publication.reject('b', 2 * SECOND);
    expect(environment.take()).toEqual(['rejected a', 'rejected b']);
    publication.onTimeEvent(SECOND + LIVENESS_NS + 1);
    expect(publication.isAcceptingSubscriptions).toBe(false);
  });

  it('continues without a slow untethered subscriber, which rejoins at the position of the others', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position: tethered, link } = subscribe();
    subscribe({ isTether: false });
    publication.track();
    log.publishToPosition(TERM_LENGTH / 2);
    tethered.set(TERM_LENGTH / 2);
    publication.track();
    publication.onTimeEvent(5 * SECOND);
    expect(environment.take()).toEqual(['unavailable']);
    expect(publication.joinPositionOf(link)).toBe(0);
    publication.onTimeEvent(10 * SECOND);
    expect(publication.joinPositionOf(link)).toBe(TERM_LENGTH / 2);
    publication.onTimeEvent(20 * SECOND);
    expect(environment.take()).toEqual(['available']);
    expect(environment.newPositions()).toEqual([TERM_LENGTH / 2]);
  });

  it('continues without subscribers that are all untethered and slow, up to the first unfinished message', () => {
    const { log, environment, publication, subscribe } = fixture();
    subscribe({ isTether: false });
    subscribe({ isTether: false });
    publication.track();
    log.publishToPosition(TERM_LENGTH / 2);
    publication.track();
    publication.onTimeEvent(5 * SECOND);
    expect(environment.take()).toEqual(['unavailable', 'unavailable']);
    publication.onTimeEvent(10 * SECOND);
    publication.track();
    expect(isConnected(log.mapped.metadata)).toBe(true);
    log.publishToPosition(TERM_LENGTH);
    log.mapped.terms[0]?.putInt32(TERM_LENGTH - 1024, -1024);
    publication.track();
    publication.onTimeEvent(20 * SECOND);
    expect(environment.newPositions()).toEqual([TERM_LENGTH - 1024, TERM_LENGTH - 1024]);
  });

  it('does not wait, while draining, for an untethered subscriber that has lost the image', () => {
    const { log, environment, publication, subscribe } = fixture();
    const { position: tethered } = subscribe();
    subscribe({ isTether: false });
    publication.track();
    log.publishToPosition(TERM_LENGTH / 2);
    tethered.set(TERM_LENGTH / 2);
    publication.track();
    publication.onTimeEvent(5 * SECOND);
    expect(environment.take()).toEqual(['unavailable']);
    publication.decRef(true);
    publication.onTimeEvent(9 * SECOND);
    expect(publication.state).toBe('DRAINING');
    publication.onTimeEvent(10 * SECOND);
    expect(publication.state).toBe('LINGER');
  });

  it('frees the position of a resting subscriber when the publication ends', () => {
    const { log, publication, subscribe } = fixture();
    const { position: tethered } = subscribe();
    const { position: untethered } = subscribe({ isTether: false });
    publication.track();
    log.publishToPosition(TERM_LENGTH / 2);
    tethered.set(TERM_LENGTH / 2);
    publication.track();
    publication.onTimeEvent(5 * SECOND);
    publication.onTimeEvent(10 * SECOND);
    publication.close();
    expect([tethered.isClosed, untethered.isClosed]).toEqual([true, true]);
  });

  it('removes an untethered subscriber that does not rejoin', () => {
    const { log, publication, subscribe } = fixture();
    const { position: tethered } = subscribe();
    const { link, position } = subscribe({ isTether: false, isRejoin: false });
    publication.track();
    log.publishToPosition(TERM_LENGTH / 2);
    tethered.set(TERM_LENGTH / 2);
    publication.track();
    publication.onTimeEvent(5 * SECOND);
    publication.onTimeEvent(10 * SECOND);
    expect([link.isLinked(publication), position.isClosed]).toEqual([false, true]);
  });

  it('ends the stream and reports one error if its log is corrupt', () => {
    const { log, environment, publication, subscribe } = fixture();
    subscribe();
    log.mapped.metadata.putInt32(LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET, -5);
    for (let i = 0; i < 3; i++) {
      publication.track();
    }
    expect(environment.errors).toHaveLength(1);
    publication.decRef(true);
    publication.onTimeEvent(SECOND);
    publication.onTimeEvent(2 * SECOND);
    expect(publication.state).toBe('DONE');
    expect(environment.take()).toEqual(['ended', 'unavailable']);
  });
});
