// SPDX-License-Identifier: Apache-2.0
/** Three members in real processes with drawn settings go through a failover, a snapshot and a restart. */

import { doesNotMatch, fail, ok } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { ClusterClient } from '@aeron/cluster';
import { parseProperties } from '@aeron/core/internal-testing';
import {
  killForRestart,
  type NodeKind,
  ofKind,
  startMixedNodes,
  untilCaughtUp,
} from '../interop/cluster/support/java-nodes.ts';
import type { ClusterNodes, Launcher } from '../support/cluster-nodes.ts';
import { freePort } from '../support/ports.ts';
import { requestMatching } from '../support/requests.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { clientOptions, propertiesAt, select, VALUES } from './draw.ts';
import type { Properties } from './row.ts';
import { checkStreams, type StreamEnd } from './streams.ts';

const HOST = '127.0.0.1';
const PLUGINS = fileURLToPath(new URL('./plugins.mjs', import.meta.url));
/** Only this member gets the drawn threads, because two cores can't carry the spinning threads of three. */
const THREADED_MEMBER_ID = 0;
const THREAD_SETTING = /threading\.mode|idle\.strategy/;
/** Undoes the threads of a preset. */
const FEW_THREADS = {
  'aeron.threading.mode': 'SHARED',
  'aeron.archive.threading.mode': 'SHARED',
  'aeron.shared.idle.strategy': 'wake',
  'aeron.archive.idle.strategy': 'wake',
  'aeron.cluster.idle.strategy': 'wake',
};
const LIMIT_MS = 600_000;
const LENGTHS = [16, 7000, 1500, 7000, 100, 7000];
const RESPONSE = { timeoutMs: 90_000, idempotent: true };

/** @param kinds of the three members. At the restart, each takes the kind of the next one. */
export async function runReal(given: Properties, kinds: readonly NodeKind[]): Promise<void> {
  // All members need the same clock, and Java ships none with microseconds.
  const drawn = select(given, (name) => given[name] !== 'MICROS' || !kinds.includes('java'));
  const launchers = kinds.map((kind) => launcherOf(drawn, kind));
  await using nodes = await startMixedNodes(launchers, { properties: SHORT_TIMEOUTS.leader });
  try {
    const limit = setTimeout(LIMIT_MS, undefined, { ref: false }).then(() => fail(`no end after ${LIMIT_MS} ms`));
    await Promise.race([script(nodes, drawn, launchers), limit]);
  } catch (error) {
    throw new Error(`the run has failed:\n${nodes.reports()}`, { cause: error });
  }
}

async function script(nodes: ClusterNodes, drawn: Properties, launchers: readonly Launcher[]): Promise<void> {
  const client = await nodes.connect({
    ...clientOptions(drawn, HOST),
    properties: propertiesOf(drawn, nodes, 0),
    errorHandler: () => undefined,
  });
  const level = (): Promise<number> => untilCaughtUp(nodes, drawn['aeron.cluster.log.stream.id']);
  let count = 0;
  const ask = async (): Promise<number> => {
    await level();
    for (const length of LENGTHS) {
      count = await request(client, count, length);
    }
    for (const { stdout, stderr } of nodes.runningIds.filter((id) => nodes.isOurs(id)).map((id) => nodes.node(id))) {
      doesNotMatch(stdout + stderr, /(Assertion|Type|Range|Reference)Error|diverged/);
    }
    return level();
  };
  const endOf = async (memberId: number): Promise<StreamEnd> => {
    const properties = { ...propertiesOf(drawn, nodes, memberId), 'aeron.dir': nodes.directory(memberId, 'driver') };
    return { host: HOST, port: await freePort(), options: { properties } };
  };
  await checkStreams(drawn, await endOf(0), await endOf(1), (condition) => nodes.until(condition, 'a stream'));

  const leaderId = await ask();
  await killForRestart(nodes, leaderId);
  if (!('aeron.cluster.appointed.leader.id' in drawn)) {
    await ask();
  }
  await nodes.startNode(leaderId);
  await ask();

  const snapshotCount = (memberId: number): number => nodes.status(memberId)?.snapshotCount ?? 0;
  const before = nodes.memberIds.map(snapshotCount);
  await client.requestSnapshot();
  await nodes.until(
    () => before.every((each, memberId) => snapshotCount(memberId) > each),
    'a snapshot on each member',
  );
  await ask();

  await nodes.stopAll();
  await Promise.all(nodes.memberIds.map((id) => nodes.startNode(id, launchers[(id + 1) % launchers.length])));
  await ask();
}

function propertiesOf(drawn: Properties, nodes: ClusterNodes, memberId: number): Properties {
  return propertiesAt(drawn, { host: HOST, home: nodes.directory(memberId), plugins: PLUGINS });
}

function launcherOf(drawn: Properties, kind: NodeKind): Launcher {
  const preset = drawn['preset']?.replace('/', '/presets/');
  const presets = preset ? [fileURLToPath(new URL(`../../packages/${preset}.properties`, import.meta.url))] : [];
  return (nodes, memberId) => {
    const hasThreads = memberId === THREADED_MEMBER_ID;
    const properties = select(propertiesOf(drawn, nodes, memberId), (name) => hasThreads || !THREAD_SETTING.test(name));
    if (kind !== 'ours') {
      const forJava = select(properties, (name) => !('isOursOnly' in (VALUES[name] ?? {})));
      // Java can't read our presets, but all members need the same MTU for the log.
      const ofPreset = parseProperties(presets.map((path) => readFileSync(path, 'utf8')).join('\n'));
      const mtu = select(ofPreset, (name) => name === 'aeron.mtu.length');
      return ofKind(kind, properties, { ...mtu, ...forJava })(nodes, memberId);
    }
    // A preset would override -D, but not a later file.
    const file = `${nodes.directory(memberId)}.properties`;
    const lines = Object.entries({ ...properties, ...(!hasThreads && FEW_THREADS) }).map((entry) => entry.join('='));
    writeFileSync(file, lines.join('\n'));
    return nodes.runProgram(memberId, {}, [...presets, file]);
  };
}

/** Expects the number after `count`. Each election meanwhile sends the message again, and may add one. */
async function request(client: ClusterClient, count: number, length: number): Promise<number> {
  const text = `after ${count} `.padEnd(length, 'x');
  let maxCount = count + 1;
  const onRepeat = (): number => maxCount++;
  client.on('leaderChanged', onRepeat).on('sessionRestored', onRepeat);
  const response = await requestMatching(client, text, (message) => message.text().endsWith(`:${text}`), RESPONSE);
  client.off('leaderChanged', onRepeat).off('sessionRestored', onRepeat);
  const found = Number.parseInt(response.text(), 10);
  ok(found > count && found <= maxCount, `a message is lost or doubled: count=${found} previous=${count}`);
  return found;
}
