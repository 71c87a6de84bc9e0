// SPDX-License-Identifier: Apache-2.0
/**
 * Lets the clients of one thread connect to a cluster a few at a time. If hundreds connected at once, they would all
 * wait for the same media drivers, and none would finish in time. Later clients ask only the leader that an earlier
 * client has found. See docs/internals/consensus.md#client-sessions.
 */

/**
 * How many clients may connect at once in the beginning. The number is small, because the first clients ask all
 * members, which costs several times as much as asking the leader. Each success raises the limit by one.
 */
const FIRST_CONNECTS_AT_ONCE = 2;
const CONNECTS_AT_ONCE = 16;

interface Waiter {
  readonly isOverdue: () => boolean;
  readonly begin: (leaderEndpoint: string | undefined) => void;
}

/** The clients that connect to one cluster at present. */
interface Crowd {
  activeCount: number;
  successCount: number;
  readonly waiters: Set<Waiter>;
}

/** The permission to connect. */
export interface ConnectTurn {
  /** The ingress endpoint of the leader, if the previous client has just found it. */
  readonly leaderEndpoint: string | undefined;
  /**
   * Ends the turn. Call it when the attempt has opened a session or has failed. Idempotent.
   *
   * @param leaderEndpoint the ingress endpoint of the leader. It is undefined after an error, and empty if the ingress
   * channel alone reaches the cluster.
   */
  end(leaderEndpoint?: string): void;
  /**
   * Call it at each timeout of an attempt that goes on. If another client has connected since the last timeout, the
   * turn is kept: the machines may be overloaded, and more attempts would slow them further. Otherwise the turn ends,
   * so that clients that can't connect do not hold up the others.
   */
  onTimeout(): void;
}

/** The clients of one thread that wait for a turn to connect, in one queue for each cluster. */
export class ConnectTurns {
  readonly #crowds = new Map<string, Crowd>();

  /**
   * Returns a turn to connect, or a promise of a turn if the client has to wait.
   *
   * @param cluster a key that identifies the cluster.
   * @param isOverdue tells whether the client has used up its time. An overdue client stops waiting if the attempts
   * ahead of it all fail.
   * @throws the reason of the signal.
   */
  take(cluster: string, isOverdue: () => boolean, signal?: AbortSignal): ConnectTurn | Promise<ConnectTurn> {
    signal?.throwIfAborted();
    const crowd = this.#crowds.get(cluster) ?? {
      activeCount: 0,
      successCount: 0,
      waiters: new Set(),
    };
    this.#crowds.set(cluster, crowd);
    if (hasRoom(crowd)) {
      return this.#begin(cluster, crowd, undefined);
    }
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        crowd.waiters.delete(waiter);
        signal?.removeEventListener('abort', onAbort);
      };
      const onAbort = (): void => {
        leave();
        reject(signal?.reason);
      };
      const begin = (leaderEndpoint: string | undefined): void => {
        leave();
        resolve(this.#begin(cluster, crowd, leaderEndpoint));
      };
      const waiter = { isOverdue, begin };
      crowd.waiters.add(waiter);
      signal?.addEventListener('abort', onAbort);
    });
  }

  #begin(cluster: string, crowd: Crowd, likelyLeader: string | undefined): ConnectTurn {
    const { successCount } = crowd;
    let isOver = false;
    crowd.activeCount++;
    const end = (leaderEndpoint?: string): void => {
      if (isOver) {
        return;
      }
      isOver = true;
      crowd.activeCount--;
      crowd.successCount += leaderEndpoint === undefined ? 0 : 1;
      const isStuck = crowd.successCount === successCount;
      for (const waiter of crowd.waiters) {
        if (hasRoom(crowd) || (isStuck && waiter.isOverdue())) {
          waiter.begin(leaderEndpoint);
        }
      }
      if (crowd.activeCount === 0) {
        this.#crowds.delete(cluster);
      }
    };
    let seenCount = successCount;
    const onTimeout = (): void => {
      if (crowd.successCount === seenCount) {
        end();
      }
      seenCount = crowd.successCount;
    };
    return { leaderEndpoint: likelyLeader, end, onTimeout };
  }
}

function hasRoom({ activeCount, successCount }: Crowd): boolean {
  return activeCount < Math.min(FIRST_CONNECTS_AT_ONCE + successCount, CONNECTS_AT_ONCE);
}

const turnsOfThread = new ConnectTurns();
const turnsOfPlatforms = new WeakMap<object, ConnectTurns>();

/**
 * Returns the connect turns of this thread, or of a simulated process.
 *
 * @param platform the platform in the client's options, if any. Each simulated process has its own platform, and so its
 * own turns.
 */
export function connectTurnsOf(platform: object | undefined): ConnectTurns {
  if (platform === undefined) {
    return turnsOfThread;
  }
  const turns = turnsOfPlatforms.get(platform) ?? new ConnectTurns();
  turnsOfPlatforms.set(platform, turns);
  return turns;
}
