// SPDX-License-Identifier: Apache-2.0
/**
 * One incident, one cause: the log, `/ready` and aeron-view agree on the cause of each row of `INCIDENTS`. With
 * AERON_INCIDENTS=directory, the test saves what the operator sees there.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { memberSubject } from '@aeron/cluster/launcher/node-health';
import { SimulationFailure, simulate } from '@aeron/cluster/testing';
import { MemoryPool } from '@aeron/core/internal-testing';
import { type Health, HealthReader } from '@aeron/driver/health/health-reader';
import { type DriverState, explain, groupIntoClusters } from '@aeron/driver/internal-findings';
import { MachineObserver } from '@aeron/driver/observe/machine-observer';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import type { Cluster } from '../cluster-nodes/operator/machine.ts';
import { createWriteList } from '../cluster-nodes/operator/writes.ts';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';
import { type Cause, INCIDENTS, type Incident, type Node } from './incidents.ts';

const REPORT_LIMIT_MS = 15_000;
/** The report must also last. This is longer than the longest ballot, so it spans a retry of the election. */
const HOLD_MS = 12_000;
const SAMPLE_MS = 3000;
const MAX_PROBLEM_COUNT = 3;
const AERON_DIRECTORY = '/dev/shm/aeron';
/** The long steps of this simulation are no pauses. */
const PROPERTIES = { 'aeron.cluster.cycle.threshold': '1s', 'aeron.cluster.service.cycle.threshold': '1s' };
const OUTPUT = process.env['AERON_INCIDENTS'];
const memory = new MemoryPool();

/** What the operator sees from outside the members. */
class Operator {
  readonly #cluster: Cluster;
  readonly #observers: MachineObserver[];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#observers = cluster.nodes.map(
      ({ host }) => new MachineObserver(cluster.world.platform(host.name), [AERON_DIRECTORY, '/data']),
    );
  }

  /** The states that aeron-view has, if it watches all machines. */
  sample(): DriverState[] {
    return this.#observers.flatMap((observer, index) =>
      observer
        .sample()
        .filter(({ status }) => status !== 'unreadable')
        .map((driver) => ({ ...driver, id: `m${index}${driver.id}`, machine: `node${index}` })),
    );
  }

  /** The response of `/ready`. */
  probe({ host, properties }: Node): Health {
    const subject = memberSubject({ clusterId: Number(properties['aeron.cluster.id'] ?? 0), directories: [] });
    return new HealthReader(this.#cluster.world.platform(host.name), AERON_DIRECTORY, subject).read();
  }
}

/** @returns each way in which the operator is misled at this moment. */
function outcomesOf(cause: Cause, operator: Operator, drivers: DriverState[], log: readonly string[]): string[] {
  const { absent = [], clusterCount = 1, finding, isServing, never, reporters, says } = cause;
  const outcomes: string[] = [];
  const check = (isRight: boolean, outcome: string): unknown => isRight || outcomes.push(outcome);
  for (const node of reporters) {
    const lines = log.filter((line) => line.startsWith(node.host.name));
    const named = lines.findIndex((line) => says.test(line));
    const code = /(\w+)\)? ?(?:\[WAITING)?\]$/.exec(lines[named] ?? '')?.[1];
    const recoveries = lines.slice(named).filter((line) => line.includes(`(problem=${code} durationMs=`));
    check(named >= 0, `the log of member ${node.id} lacks the cause`);
    check(isServing || recoveries.length === 0, `recovery is reported too early: ${recoveries}`);
    if (node.isRunning) {
      const { problem, warning = '' } = operator.probe(node);
      // The cause must come before any symptom.
      const isRight = isServing
        ? problem === undefined && (cause.warning?.test(warning) ?? true)
        : says.test(problem?.split(/(?<=\]); /)[0] ?? '');
      check(isRight, `/ready of member ${node.id} says: ${problem}`);
    }
  }
  for (const line of log) {
    const blamed = /(?:unreachableIds|waiting for .*memberIds)=([\d,]+)|peerId=(\d+).*MEMBER_UNREACHABLE/.exec(line);
    const ids = (blamed?.[1] ?? blamed?.[2])?.split(',') ?? [];
    check(
      ids.every((id) => absent.some((node) => `${node.id}` === id)),
      `a healthy member is blamed: ${line}`,
    );
    check(!never?.test(line), `misleading: ${line}`);
  }
  const problems = explain(drivers).filter(({ severity }) => severity !== 'notice');
  check((finding ?? says).test(problems[0]?.text ?? ''), `the first finding is: ${problems[0]?.text}`);
  check(problems.length <= MAX_PROBLEM_COUNT, `aeron-view shows ${problems.length} problems`);
  check(
    groupIntoClusters(drivers).length <= clusterCount,
    `aeron-view shows ${groupIntoClusters(drivers).map(({ key }) => key)}`,
  );
  return outcomes;
}

async function runIncident(name: string, { hasKeys, inject, nodes = 3, properties }: Incident): Promise<string[]> {
  const outcomes = new Set<string>();
  const trace: string[] = [];
  const deferred: (() => void)[] = [];
  const end = new Error('the incident is over');
  const options = {
    service: createWriteList,
    nodes,
    stepMs: 16,
    properties: { ...PROPERTIES, ...properties, ...(hasKeys && KEY_PROPERTIES) },
    log: (line: string): void => void trace.push(line),
    prepare: (cluster: unknown): void => (hasKeys ? giveKeys(cluster as Cluster) : undefined),
    allowsNodeFailures: true,
    allowsServiceErrors: true,
    checksDeterminism: false,
    memory,
  };
  memory.reclaim();
  await simulate(options, async (cluster) => {
    const write = async (): Promise<void> => {
      await using client = await cluster.connect();
      await client.request('1', () => true);
    };
    await write();
    await cluster.settle();
    cluster.setIdleStep(80);
    const leader = cluster.leader as Node;
    const [first, second] = cluster.nodes.filter((node) => node !== leader) as [Node, Node];
    const firstLine = trace.length;
    const cause = await inject({ cluster, leader, first, second, write, defer: (step) => deferred.push(step) });
    const operator = new Operator(cluster);
    for (let elapsedMs = 0; elapsedMs <= REPORT_LIMIT_MS + HOLD_MS; elapsedMs += SAMPLE_MS) {
      const drivers = operator.sample();
      if (elapsedMs >= REPORT_LIMIT_MS) {
        const log = trace.slice(firstLine).map((line) => line.replace(/^ *[\d.]+ /, ''));
        outcomesOf(cause, operator, drivers, log).map((outcome) => outcomes.add(outcome));
      }
      if (elapsedMs === REPORT_LIMIT_MS && OUTPUT !== undefined) {
        const ready = cluster.nodes.map((node) => operator.probe(node).problem);
        const seen = { log: trace.slice(firstLine), ready, findings: explain(drivers), drivers };
        writeFileSync(join(OUTPUT, `${name.replace(/\W+/g, '-')}.json`), JSON.stringify(seen));
      }
      await cluster.advance(SAMPLE_MS);
    }
    throw end; // The cluster stays broken, so the checks at the end of a simulation do not apply.
  })
    .catch((error) => {
      if (!(error instanceof SimulationFailure && error.cause === end)) {
        throw error;
      }
    })
    .finally(() => deferred.map((step) => step()));
  return [...outcomes];
}

it.each(Object.entries(INCIDENTS))('%s', async (name, incident) => {
  expect(await runIncident(name, incident)).toEqual([]);
});
