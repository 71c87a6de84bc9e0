// SPDX-License-Identifier: Apache-2.0
/**
 * The invariant of the runs with an operator: two groups never both acknowledge writes, and no acknowledged write is
 * lost, unless a command has announced that it would lose it. Each response shows all writes that its sender has.
 */
import type { Cluster, ClusteredService } from '@aeron/cluster';

export interface WriteList extends ClusteredService {
  writes: number[];
}

export interface Response {
  readonly incarnationId: string;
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
      session?.send(JSON.stringify({ incarnationId: cluster.incarnationId, writes: this.writes }));
    },
    onTakeSnapshot() {
      return [JSON.stringify(this.writes)];
    },
  };
}

export class WriteChecker {
  /** What the present incarnation must have. */
  completed: readonly number[] = [];
  incarnationId: string | undefined;
  responseCount = 0;
  readonly #endedIds = new Set<string | undefined>();
  /** What the last command that announced a loss has promised to keep. */
  #promised: readonly number[] | undefined = [];

  /** Allows one new incarnation. */
  permitLoss(promised: readonly number[]): void {
    this.#promised = promised;
  }

  /** The operator has reverted that command. */
  forbidLoss(): void {
    this.#promised = undefined;
  }

  onResponse(sender: string, write: number, { incarnationId, writes }: Response): void {
    if (incarnationId !== this.incarnationId) {
      if (this.#promised === undefined || this.#endedIds.has(incarnationId)) {
        throw new Error(
          `two groups acknowledge writes: sender=${sender} incarnationIds=${this.incarnationId},${incarnationId}`,
        );
      }
      this.#endedIds.add(this.incarnationId);
      this.incarnationId = incarnationId;
      this.completed = this.#promised;
      this.#promised = undefined;
    }
    const lost = this.completed.filter((each) => !writes.includes(each));
    if (lost.length > 0) {
      throw new Error(`acknowledged writes are lost: sender=${sender} incarnationId=${incarnationId} writes=${lost}`);
    }
    this.completed = [...this.completed, write];
    this.responseCount++;
  }
}
