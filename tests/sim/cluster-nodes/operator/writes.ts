// SPDX-License-Identifier: Apache-2.0
/**
 * The invariant of the runs with an operator: two groups never both answer writes, and no answered write is lost,
 * unless a command has said that it would lose it. Each answer shows all writes that its sender has.
 */
import type { Cluster, ClusteredService } from '@aeron/cluster';

export interface WriteList extends ClusteredService {
  writes: number[];
}

export interface Answer {
  readonly historyId: string;
  readonly writes: readonly number[];
}

export function createWriteList(): WriteList {
  let cluster: Cluster;
  return {
    writes: [],
    async onStart(given, snapshot) {
      cluster = given;
      for await (const message of snapshot ?? []) {
        this.writes = JSON.parse(message.text());
      }
    },
    onSessionMessage(session, _, { bytes }, offset, length) {
      this.writes.push(Number(Buffer.from(bytes.subarray(offset, offset + length)).toString()));
      session?.send(JSON.stringify({ historyId: cluster.historyId, writes: this.writes }));
    },
    onTakeSnapshot() {
      return [JSON.stringify(this.writes)];
    },
  };
}

export class Witness {
  /** What the present history must have. */
  answered: readonly number[] = [];
  historyId: string | undefined;
  answerCount = 0;
  readonly #endedIds = new Set<string | undefined>();
  /** What the last command that announced a loss has promised to keep. */
  #promised: readonly number[] | undefined = [];

  /** Allows one new history. */
  permitLoss(promised: readonly number[]): void {
    this.#promised = promised;
  }

  /** The operator has taken that command back. */
  forbidLoss(): void {
    this.#promised = undefined;
  }

  onAnswer(sender: string, write: number, { historyId, writes }: Answer): void {
    if (historyId !== this.historyId) {
      if (this.#promised === undefined || this.#endedIds.has(historyId)) {
        throw new Error(`two groups answer writes: sender=${sender} historyIds=${this.historyId},${historyId}`);
      }
      this.#endedIds.add(this.historyId);
      this.historyId = historyId;
      this.answered = this.#promised;
      this.#promised = undefined;
    }
    const lost = this.answered.filter((each) => !writes.includes(each));
    if (lost.length > 0) {
      throw new Error(`answered writes are lost: sender=${sender} historyId=${historyId} writes=${lost}`);
    }
    this.answered = [...this.answered, write];
    this.answerCount++;
  }
}
