// SPDX-License-Identifier: Apache-2.0
/** A service of the reference can miss a change of leader for good (docs/interop.md). No wait helps then. */
import type { ClusterStage } from './cluster-stage.ts';

/** LEADER_REPLAY, LEADER_INIT, FOLLOWER_REPLAY, FOLLOWER_CATCHUP_AWAIT and FOLLOWER_LOG_AWAIT. */
const AWAITING_SERVICE: readonly unknown[] = [6, 7, 10, 12, 15];

/** Repeats a test once, but only after a timeout during which a module of the reference waits for its service. */
export function repeatingOnKnownStall(
  currentStage: () => ClusterStage | undefined,
  test: () => Promise<void>,
): () => Promise<void> {
  return () =>
    test().catch(async (error: Error & { code?: string }) => {
      const stage = currentStage();
      const isKnown =
        (error.code === 'TIMEOUT' || error.message.startsWith('timeout after')) &&
        stage?.nodes.some(
          (node) => node.kind === 'reference' && AWAITING_SERVICE.includes(stage.counter(node, 'electionState')),
        );
      if (!isKnown) {
        throw error;
      }
      console.warn(`a service of the reference has stalled, so the test is repeated: ${error.message}`);
      await stage?.close();
      await test();
    });
}
