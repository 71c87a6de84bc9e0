// SPDX-License-Identifier: Apache-2.0
/**
 * Lets the clients of one thread connect to a cluster a few at a time. Hundreds at once would all wait for the same
 * media drivers, and none would finish in time. Those that come later ask only the leader. See ADR 206.
 */

/**
 * The first clients ask all members, which costs several times as much. Each success lets one more connect at a time.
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
  /** The leader that the client before has just found. */
  readonly leaderEndpoint: string | undefined;
  /**
   * Call it at the first session or error. Idempotent.
   *
   * @param leaderEndpoint undefined after an error; empty if the ingress channel alone reaches the cluster.
   */
  end(leaderEndpoint?: string): void;
}

/** The queues of one thread. */
export class ConnectTurns {
  readonly #crowds = new Map<string, Crowd>();

  /**
   * @param cluster tells clusters apart.
   * @param isOverdue whether the client has used up its time. Then it does not wait behind clients that all fail.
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
    return { leaderEndpoint: likelyLeader, end };
  }
}

function hasRoom({ activeCount, successCount }: Crowd): boolean {
  return activeCount < Math.min(FIRST_CONNECTS_AT_ONCE + successCount, CONNECTS_AT_ONCE);
}

const turnsOfThread = new ConnectTurns();
const turnsOfPlatforms = new WeakMap<object, ConnectTurns>();

/** @param platform of the client's options. Each simulated process has its own. */
export function connectTurnsOf(platform: object | undefined): ConnectTurns {
  if (platform === undefined) {
    return turnsOfThread;
  }
  const turns = turnsOfPlatforms.get(platform) ?? new ConnectTurns();
  turnsOfPlatforms.set(platform, turns);
  return turns;
}
