// SPDX-License-Identifier: Apache-2.0
/** Makes a cluster take snapshots, as an operator does. It works with Java members too. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';

const POLL_MS = 200;
/** One for the service, and one for the consensus module. */
const ENTRIES_PER_SNAPSHOT = 2;
const TIMEOUT_MS = 100_000;

export class Snapshots {
  readonly #tools: readonly ClusterTool[];

  /** @param directories the cluster directories of all members. */
  constructor(directories: readonly string[]) {
    const options = { print: console.error, timeoutNs: `${TIMEOUT_MS}ms` };
    this.#tools = directories.map((directory) => new ClusterTool(directory, options));
  }

  async findLeader(): Promise<ClusterTool> {
    for (const tool of this.#tools) {
      if ((await tool.run('is-leader')) === 0) {
        return tool;
      }
    }
    throw new Error('no member leads');
  }

  /** Resolves when all members have stored it. */
  async take(leader: ClusterTool): Promise<void> {
    const last = Math.max(0, ...leader.recordingLog().map(({ logPosition }) => logPosition));
    const endMs = performance.now() + TIMEOUT_MS;
    if ((await leader.run('snapshot')) !== 0) {
      throw new Error('the leader takes no snapshot');
    }
    const hasStored = (tool: ClusterTool): boolean =>
      tool.recordingLog().filter(({ type, logPosition }) => type === 'SNAPSHOT' && logPosition > last).length >=
      ENTRIES_PER_SNAPSHOT;
    while (!this.#tools.every(hasStored)) {
      if (performance.now() > endMs) {
        throw new Error(`not all members have stored the snapshot: timeoutMs=${TIMEOUT_MS}`);
      }
      await sleep(POLL_MS);
    }
  }
}
