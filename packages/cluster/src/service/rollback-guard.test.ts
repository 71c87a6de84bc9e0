// SPDX-License-Identifier: Apache-2.0
/** Versions are named by their patch number: 0.0.3 is 3. Whole clusters are in rollback.slow.test.ts. */
import { BASELINE_POSITION, type MinReaderVersionChange } from '../config/snapshot-versions.ts';
import { RollbackGuard } from './rollback-guard.ts';

const SERVICE_ID = 1;
const STOPS = expect.objectContaining({ code: 'CLUSTER_APP_VERSION' });

const change = (minReaderVersion: number, logPosition: number, appVersion = 5): MinReaderVersionChange => ({
  appVersion,
  minReaderVersion,
  logPosition,
});

interface Options {
  readonly role?: string;
  readonly isJavaModule?: boolean;
  readonly acceptsChangedCode?: boolean;
  /** The declaration at the start. */
  readonly first?: number;
}

/** A service of version 5, whose declaration is a function. */
function setUp({ role = 'LEADER', isJavaModule = false, acceptsChangedCode = false, first = 1 }: Options = {}) {
  const posted: MinReaderVersionChange[] = [];
  const events: string[] = [];
  const declared: { value: number | Error } = { value: first };
  const service: { minReaderVersion: unknown } = {
    minReaderVersion() {
      if (declared.value instanceof Error) {
        throw declared.value;
      }
      return `0.0.${declared.value}`;
    },
  };
  const state = { role, logPosition: 0, leadershipTermId: 0 };
  const hold = { isBlocked: false };
  const post = (_: unknown, marker: MinReaderVersionChange & { serviceId: number; leadershipTermId: number }) => {
    expect([marker.serviceId, marker.leadershipTermId]).toEqual([SERVICE_ID, state.leadershipTermId]);
    posted.push(change(marker.minReaderVersion, marker.logPosition, marker.appVersion));
  };
  const ioObserver: { entryListener?: unknown } = {};
  const guard = new RollbackGuard({
    service,
    config: { appVersion: 5, serviceId: SERVICE_ID, acceptsChangedCode },
    state,
    link: { hasExtendedProtocol: !isJavaModule, hold, post },
    sessions: { poll: () => events.push(hold.isBlocked ? 'polled while held' : 'polled') },
    ioObserver,
    failures: { report: () => events.push('failed') },
    clock: { nanoTime: () => 0 },
    logger: {},
  } as never);
  return {
    guard,
    service,
    state,
    hold,
    posted,
    events,
    ioObserver,
    /** Applies an entry after which the service declares `value`. */
    apply(logPosition: number, value: number | Error): void {
      state.logPosition = logPosition;
      guard.onEntry();
      declared.value = value;
      guard.onEntryEnd();
    },
    mark: (marker: MinReaderVersionChange, serviceId = SERVICE_ID) => guard.onMarker({ ...marker, serviceId }),
    pending: () => guard.snapshotEntries().map(([, fields]) => (fields as MinReaderVersionChange).minReaderVersion),
  };
}

function started(options?: Options) {
  const service = setUp(options);
  service.guard.start();
  return service;
}

describe('the baseline', () => {
  it('is reported unless it is the default, and again whenever it falls below the lowest one', () => {
    expect(started().posted).toEqual([]);
    const { apply, posted } = started({ first: 3, role: 'FOLLOWER' });
    for (const value of [3, 4, 3, 2, 2]) {
      apply(10, value);
    }
    expect(posted).toEqual([change(3, BASELINE_POSITION), change(2, BASELINE_POSITION)]);
  });

  it('needs no monitoring if it is a string', () => {
    const fixed = setUp();
    fixed.service.minReaderVersion = '0.0.2';
    fixed.guard.start();
    fixed.apply(10, 0);
    expect([fixed.ioObserver.entryListener, fixed.pending(), fixed.events]).toEqual([undefined, [], []]);
    const { guard, ioObserver } = started();
    expect(ioObserver.entryListener).toBe(guard);
  });
});

describe('a leader', () => {
  it('holds its responses during an entry, unless the version cannot rise', () => {
    const { guard, hold } = started();
    guard.poll();
    expect(hold.isBlocked).toBe(false);
    guard.onEntry();
    expect(hold.isBlocked).toBe(true);
    guard.onEntryEnd();
    expect(hold.isBlocked).toBe(false);
    const highest = started({ first: 5 });
    highest.guard.onEntry();
    expect(highest.hold.isBlocked).toBe(false);
  });

  it('requests a marker for each rise, and holds its responses until the last one is applied', () => {
    const { apply, mark, hold, posted, pending, events } = started();
    apply(10, 2);
    apply(20, 3);
    expect(posted).toEqual([change(2, 10), change(2, 10), change(3, 20)]);
    mark(change(2, 10));
    expect([pending(), hold.isBlocked]).toEqual([[3], true]);
    mark(change(3, 20), SERVICE_ID + 1);
    mark(change(3, BASELINE_POSITION));
    expect(pending()).toEqual([3]);
    mark(change(3, 20));
    expect([pending(), hold.isBlocked, events]).toEqual([[], false, ['polled while held', 'polled']]);
  });

  it('requests no marker that a pending one covers, and repeats its request only in a new term', () => {
    const { guard, apply, state, posted } = started();
    apply(10, 2);
    apply(12, 1);
    apply(14, 2);
    apply(20, 3);
    posted.length = 0;
    apply(30, 1);
    apply(40, 3);
    expect(posted).toEqual([]);
    state.leadershipTermId++;
    guard.poll();
    guard.poll();
    expect(posted).toEqual([change(2, 10), change(3, 20)]);
  });

  it('neither waits nor requests with a Java module', () => {
    const { guard, apply, mark, hold, posted, pending } = started({ isJavaModule: true });
    apply(10, 2);
    guard.onEntry();
    mark(change(3, 20));
    expect([posted, pending(), hold.isBlocked]).toEqual([[], [], false]);
  });

  it('keeps its pending rises across snapshots', () => {
    const { guard, apply, pending } = started();
    apply(10, 2);
    guard.onSnapshotRequest();
    guard.onSnapshotRequest();
    expect(pending()).toEqual([2]);
  });
});

describe('a follower', () => {
  it('tracks a rise, and requests its marker when it becomes leader', () => {
    const { guard, apply, state, hold, posted } = started({ role: 'FOLLOWER' });
    apply(10, 2);
    expect([posted, hold.isBlocked]).toEqual([[], false]);
    state.role = 'LEADER';
    guard.poll();
    expect([posted, hold.isBlocked]).toEqual([[change(2, 10)], true]);
  });

  it('drops a rise at the second snapshot after it in one term', () => {
    const { guard, apply, state, pending } = started({ role: 'FOLLOWER' });
    guard.onSnapshotRequest();
    apply(10, 2);
    guard.onSnapshotRequest();
    state.leadershipTermId++;
    guard.onSnapshotRequest();
    expect(pending()).toEqual([2]);
    guard.onSnapshotRequest();
    expect(pending()).toHaveLength(0);
  });
});

describe('a service stops', () => {
  it('at a marker for a newer version, in the log or in a snapshot', () => {
    expect(() => started().mark(change(6, 10, 6), SERVICE_ID + 1)).toThrow(STOPS);
    expect(() => setUp().guard.onSnapshotLoad(6, 6, [change(6, 10, 6)])).toThrow(STOPS);
  });

  it('if an older leader has ignored a rise, unless it accepts changed code', () => {
    const underOldLeader = (options: Options) => () => {
      const { guard, apply } = started(options);
      guard.onNewLeader(2);
      apply(20, 3);
    };
    expect(underOldLeader({})).toThrow(STOPS);
    expect(underOldLeader({ acceptsChangedCode: true })).not.toThrow();
  });

  it('if its snapshot is from an older version than a marker before it requires', () => {
    const { guard, state, mark } = setUp();
    state.logPosition = 20;
    guard.onSnapshotLoad(2, 5, []);
    expect(() => mark(change(3, BASELINE_POSITION))).not.toThrow();
    expect(() => mark(change(3, 10))).toThrow(STOPS);
  });

  it('at a marker of its own version for a rise that it did not notice', () => {
    const { apply, mark } = started();
    apply(10, 2);
    mark(change(2, 10));
    expect(() => mark(change(2, 10))).not.toThrow();
    expect(() => mark(change(3, 11))).toThrow(STOPS);
    expect(() => started({ acceptsChangedCode: true }).mark(change(3, 11))).not.toThrow();
  });
});

it("a snapshot has the pending rises, and the leader's version if that differs", () => {
  const { guard, state, mark } = setUp();
  expect(guard.snapshotEntries()).toEqual([]);
  state.logPosition = 20;
  guard.onSnapshotLoad(5, 4, [change(2, 10)]);
  expect(guard.snapshotEntries()).toEqual([
    ['MinReaderMarker', { ...change(2, 10), serviceId: SERVICE_ID, leadershipTermId: 0, timestamp: 0 }],
    ['LeaderVersion', { appVersion: 4 }],
  ]);
  mark(change(2, 10));
  expect(() => mark(change(2, 10))).not.toThrow();
});

it('a declaration that throws counts as the deployed version, and is reported once for each failure', () => {
  const { apply, mark, pending, events } = started({ role: 'FOLLOWER' });
  apply(20, new Error('broken'));
  apply(30, new Error('broken'));
  expect([pending(), events]).toEqual([[5], ['failed']]);
  mark(change(5, 20));
  apply(40, 1);
  apply(50, 2);
  apply(60, new Error('broken'));
  expect([pending(), events]).toEqual([
    [2, 5],
    ['failed', 'polled', 'failed'],
  ]);
  mark(change(5, 60));
  apply(70, 2);
  apply(80, 3);
  expect(pending()).toEqual([3]);
});
