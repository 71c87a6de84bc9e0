// SPDX-License-Identifier: Apache-2.0
/** Our member beside a Java leader: catching up under load, and the metrics of both. */
import { DriverDirectory } from '@aeron/client';
import { registerPrometheusMetrics } from '@aeron/client/metrics';
import type { ClusterClient } from '@aeron/cluster';
import { Registry } from 'prom-client';
import type { ClusterNodes } from '../../support/cluster-nodes.ts';
import { ownTool } from '../support/java-tools.ts';
import { startMixedNodes, untilCaughtUp } from './support/java-nodes.ts';

jest.setTimeout(400_000);

const LEADER = 0;
const OURS = 2;
const MESSAGE = new Uint8Array(1200).fill(120);
const MAX_IN_FLIGHT = 100;
const MEASURE_MS = 10_000;
/** The term length of the log of these members. The leader can resend only a part of a term. */
const TERM_LENGTH = 256 * 1024;
const CATCHUP_LIMIT_MS = 30_000;

let nodes: ClusterNodes;

beforeAll(async () => {
  const properties = { 'aeron.cluster.appointed.leader.id': String(LEADER) };
  nodes = await startMixedNodes(['java', 'java', 'ours'], { properties });
  expect(await untilCaughtUp(nodes)).toBe(LEADER);
});
afterAll(() => nodes.close());

/** Sends messages at a rate, or as fast as the cluster responds to them. */
class Load implements Disposable {
  messagesPerMs = Number.POSITIVE_INFINITY;
  #responseCount = 0;
  readonly #timer: NodeJS.Timeout;

  constructor(client: ClusterClient) {
    let sentCount = 0;
    let dueMs = 0;
    const send = (): void => {
      const nowMs = performance.now();
      dueMs = Math.max(dueMs, nowMs - 100);
      while (dueMs <= nowMs && sentCount - this.#responseCount < MAX_IN_FLIGHT && client.offer(MESSAGE) > 0) {
        sentCount++;
        dueMs += 1 / this.messagesPerMs;
      }
    };
    client.on('message', () => {
      this.#responseCount++;
      send();
    });
    this.#timer = setInterval(send, 1);
  }

  /** @returns responses per ms. */
  async measure(): Promise<number> {
    const [startMs, startCount] = [performance.now(), this.#responseCount];
    await nodes.until(() => performance.now() >= startMs + MEASURE_MS, 'the end of the measurement');
    return (this.#responseCount - startCount) / (performance.now() - startMs);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

const positionOf = (memberId: number): number => nodes.status(memberId)?.commitPosition ?? 0;
const lagBytes = (): number => positionOf(LEADER) - positionOf(OURS);
const isInSync = (): boolean => nodes.status(OURS)?.electionState === 'CLOSED' && lagBytes() < TERM_LENGTH;

async function metricsOf(memberId: number): Promise<string[]> {
  const registry = new Registry();
  registerPrometheusMetrics(registry, new DriverDirectory(nodes.directory(memberId, 'driver')));
  return (await registry.metrics()).split('\n').filter((line) => line.startsWith('aeron_'));
}

it('exports the same metrics for a Java member as for ours', async () => {
  const [java, ours] = [await metricsOf(LEADER), await metricsOf(OURS)];
  const seriesOf = (lines: string[]) => lines.flatMap((line) => /^aeron_cluster_\w+\{cluster_id.*\}/.exec(line) ?? []);
  expect(seriesOf(ours)).toEqual(expect.arrayContaining(seriesOf(java)));
  expect(java.filter((line) => line.startsWith('aeron_counter{'))).toEqual([]);
  expect(java).toEqual(
    expect.arrayContaining([
      'aeron_cluster_up{cluster_id="0"} 1',
      'aeron_cluster_ready{cluster_id="0"} 1',
      'aeron_cluster_role{cluster_id="0",role="LEADER"} 1',
      'aeron_cluster_service_errors_total{cluster_id="0",service_id="0"} 0',
      `aeron_cluster_commit_position_bytes{cluster_id="0"} ${positionOf(LEADER)}`,
    ]),
  );
});

it("catches up again and again at half of the cluster's throughput, and no replays clash", async () => {
  using load = new Load(await nodes.connect());
  await load.measure(); // warms up
  load.messagesPerMs = (await load.measure()) / 2;
  await nodes.until(isInSync, 'our member is in step after the full load');
  const durationsMs: number[] = [];
  for (let round = 0; round < 4; round++) {
    nodes.node(OURS).signal('SIGSTOP');
    await nodes.until(() => lagBytes() > 16 * TERM_LENGTH, 'our member falls behind');
    nodes.node(OURS).signal('SIGCONT');
    const startMs = performance.now();
    await nodes.until(isInSync, 'our member catches up', CATCHUP_LIMIT_MS);
    durationsMs.push(Math.round(performance.now() - startMs));
  }
  console.log(
    `at ${Math.round(load.messagesPerMs * MESSAGE.length)} kB/s, catching up took ${durationsMs.join(', ')} ms`,
  );
  expect(await ownTool(nodes.directory(LEADER, 'driver'), ['error-stat'])).not.toContain('clashing sessionId');
});
