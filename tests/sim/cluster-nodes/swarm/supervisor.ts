// SPDX-License-Identifier: Apache-2.0
/**
 * Starts nodes again that have crashed or exited, as systemd would. It fails the run if a node had no reason to exit.
 */
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';

const CHECK_INTERVAL_MS = 250;
const RESTART_DELAY_MS = 2000;
/** Errors that no fault explains: programming errors, and alarms about divergence. */
const FORBIDDEN = /^(AssertionError|TypeError|ReferenceError)|diverged/;
const REJECTION = 'the leader is missing committed entries';

export class Supervisor {
  /** Nodes that stay down. */
  readonly held = new Set<SimulatedNode>();
  /** Then a member may have applied what the others have lost. It raises an alarm, and an operator restarts it. */
  permitsLoss = false;
  readonly #cluster: SimulatedCluster;
  /** Nodes with a fault that may terminate them. After the fault, only the process that was hit by it is exempt. */
  readonly #allowedFailures = new Map<SimulatedNode, 'any process' | 'this process'>();
  readonly #startedMs = new Map<SimulatedNode, number>();
  #isOver = false;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  allowFailure(node: SimulatedNode): void {
    this.#allowedFailures.set(node, 'any process');
  }

  onFaultsEnd(node: SimulatedNode): void {
    this.held.delete(node);
    if (this.#allowedFailures.has(node)) {
      this.#allowedFailures.set(node, 'this process');
    }
    this.#start(node);
  }

  stop(): void {
    this.#isOver = true;
  }

  async run(): Promise<void> {
    const cluster = this.#cluster;
    while (!this.#isOver) {
      await cluster.advance(CHECK_INTERVAL_MS);
      for (const node of cluster.nodes) {
        this.#check(node);
        if (!this.held.has(node) && cluster.nowMs > (this.#startedMs.get(node) ?? 0) + RESTART_DELAY_MS) {
          this.#start(node);
        }
      }
    }
  }

  #start(node: SimulatedNode): void {
    if (!node.isRunning) {
      this.#check(node);
      if (this.#allowedFailures.get(node) === 'this process') {
        this.#allowedFailures.delete(node);
      }
      if (node.disk.files().some((path) => path.endsWith('/removed.txt'))) {
        node.wipeDisk(); // it was removed, and joins again
      }
      this.#startedMs.set(node, this.#cluster.nowMs);
      node.start();
    }
  }

  #check(node: SimulatedNode): void {
    const errors = node.errors.splice(0);
    const rejection = errors.find(({ message }) => message.includes(REJECTION));
    const forbidden = [...errors, node.failure].find(isForbidden) ?? (this.permitsLoss ? undefined : rejection);
    if (forbidden !== undefined) {
      throw new Error(`member ${node.id} reports: ${forbidden.stack}`, { cause: forbidden });
    }
    if (node.failure !== undefined && !this.#allowedFailures.has(node)) {
      throw new Error(`member ${node.id} has failed: ${node.failure.message}`, { cause: node.failure });
    }
    if (rejection !== undefined) {
      node.kill();
    }
  }
}

function isForbidden(error: unknown): boolean {
  return error instanceof Error && (FORBIDDEN.test(String(error)) || isForbidden(error.cause));
}
