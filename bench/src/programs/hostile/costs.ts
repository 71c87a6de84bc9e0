// SPDX-License-Identifier: Apache-2.0
/**
 * For each input path, compares the cost of a hostile input with that of an honest one of the same length: CPU time,
 * retained memory, and log lines. An honest caller must be served during each attack and after it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { processFootprint } from '../../../../tests/support/proc.ts';
import {
  HONEST_UNIT,
  HOSTILE_UNITS,
  readOrReject,
  TEXT_READERS,
  type TextReader,
  textOf,
} from '../../../../tests/support/text-readers.ts';
import { JobEnvironment } from '../everyday/job-environment.ts';
import { Attacker } from './attacker.ts';
import { INPUT_PATHS, type InputPath } from './input-paths.ts';
import { HonestCaller } from './round.ts';
import { GATEWAY_MEMORY, planMembers, RoleProcess, type Target } from './victim.ts';

/**
 * An honest string is only copied, so an input with many parts can cost far more and still be linear. The time is
 * therefore a fault only if both limits are exceeded.
 */
const MAX_TIME_RATIO = 20;
const MAX_NS_PER_BYTE = 2500;
const MAX_MEMORY_RATIO = 2;
/**
 * A schema of the service may use its whole timeout. On a busy machine it runs again, and the garbage collector adds
 * the time of its own threads.
 */
const MAX_SCHEMA_LIMIT_RATIO = 5;
/** An attack may start and end some states, such as a pause of the service. But no input gets its own log line. */
const MAX_MORE_LINES = 10;
const PHASE_TIMEOUT_MS = 60_000;
/** The maximum channel length. */
const TEXT_LENGTH = 4095;
const TEXT_COUNT = 50;

/** What one input costs. */
interface Cost {
  readonly length: number;
  readonly cpuNs: number;
  /** Undefined if the input does not wait. */
  readonly keptBytes?: number | undefined;
  /** For all inputs of a measurement together. */
  readonly lineCount: number;
}

interface AttackFixture {
  readonly member: RoleProcess;
  readonly target: Target;
  readonly alice: HonestCaller;
}

/** Prints one line for each input path. @returns whether none has a fault. */
export async function compareCosts(): Promise<boolean> {
  const textResults = Object.entries(TEXT_READERS).map(([name, reader]) => {
    const costOf = (unit: string): Cost => readingCostOf(reader, textOf(reader, unit, TEXT_LENGTH));
    const [honest, ...hostile] = [HONEST_UNIT, ...HOSTILE_UNITS].map(costOf) as [Cost, ...Cost[]];
    return report(
      name,
      honest,
      hostile.reduce((most, each) => (each.cpuNs > most.cpuNs ? each : most)),
    );
  });
  const inputPaths = Object.entries(INPUT_PATHS);
  const results: boolean[] = [];
  while (results.length < inputPaths.length) {
    const environment = new JobEnvironment();
    results.push(...(await environment.closeAfter(attackMember(environment, inputPaths.slice(results.length)))));
  }
  return [...textResults, ...results].every(Boolean);
}

function readingCostOf(reader: TextReader, text: string): Cost {
  const measure = (): number => {
    const start = process.cpuUsage();
    for (let i = 0; i < TEXT_COUNT; i++) {
      readOrReject(reader, text);
    }
    const { user, system } = process.cpuUsage(start);
    return (1000 * (user + system)) / TEXT_COUNT;
  };
  return { length: text.length, cpuNs: Math.min(measure(), measure()), lineCount: 0 };
}

/** Tries input paths on a new member, until one of them stops it. @returns for each whether it has no fault. */
async function attackMember(
  environment: JobEnvironment,
  inputPaths: readonly [string, InputPath][],
): Promise<boolean[]> {
  const [{ options, target }] = planMembers(environment, 1, false) as [ReturnType<typeof planMembers>[0]];
  const member = environment.own(new RoleProcess('member', options));
  await member.ask(1);
  const scene = { member, target, alice: new HonestCaller(target) };
  await scene.alice.follow();
  const results: boolean[] = [];
  for (const [name, inputPath] of inputPaths) {
    try {
      // The first round only compiles the code.
      for (const isHostile of [false, true]) {
        await costOf(scene, { ...inputPath, count: Math.ceil(inputPath.count / 3) }, isHostile);
      }
      results.push(
        report(
          name,
          await costOf(scene, inputPath, false),
          await costOf(scene, inputPath, true),
          inputPath.schemaLimitMs,
        ),
      );
    } catch (error) {
      console.log(`${name}:\n  FAULT: ${(error as Error).message}`);
      return [...results, false];
    }
  }
  return results;
}

/** @throws Error if the member does not serve the honest caller, or does not finish processing the inputs. */
async function costOf(
  { member, target, alice }: AttackFixture,
  inputPath: InputPath,
  isHostile: boolean,
): Promise<Cost> {
  const attacker = new Attacker(target);
  const keptBytes = async () => (inputPath.waits ? Number(await member.ask(GATEWAY_MEMORY)) : 0);
  const lineCount = (): number => member.stderr.split('\n').length;
  const measure = async (): Promise<Cost> => {
    const send = await inputPath.prepare(attacker, isHostile);
    const start = { keptBytes: await keptBytes(), lineCount: lineCount(), sentBytes: attacker.sentBytes };
    const startMs = processFootprint(member.pid).cpuMs;
    let during: Promise<unknown> | undefined;
    for (let i = 0; i < inputPath.count; i++) {
      const sent = send();
      during ??= i >= inputPath.count >> 1 ? alice.call() : undefined;
      await sent;
    }
    await during;
    // New connections are served in their order, so the gateway has now read all waiting inputs.
    await attacker.awaitReady();
    const cpuTimeMs = processFootprint(member.pid).cpuMs - startMs;
    const cost = {
      length: (attacker.sentBytes - start.sentBytes) / inputPath.count,
      cpuNs: (1e6 * cpuTimeMs) / inputPath.count,
      keptBytes: inputPath.waits ? ((await keptBytes()) - start.keptBytes) / inputPath.count : undefined,
    };
    attacker.close();
    await alice.call();
    return { ...cost, lineCount: lineCount() - start.lineCount };
  };
  const cost = await Promise.race([measure(), sleep(PHASE_TIMEOUT_MS, undefined, { ref: false })]).finally(() =>
    attacker.close(),
  );
  if (alice.failures.length > 0) {
    throw new Error(`an honest call has failed: ${alice.failures[0]}`);
  }
  if (cost === undefined) {
    throw new Error(`the member has not got through the inputs: timeoutMs=${PHASE_TIMEOUT_MS}`);
  }
  return cost;
}

/** @returns whether the hostile cost is within the limits. */
function report(name: string, honest: Cost, hostile: Cost, schemaLimitMs = 0): boolean {
  const timeRatio = hostile.cpuNs / honest.cpuNs;
  const nsPerByte = hostile.cpuNs / hostile.length;
  // A request that is rejected immediately retains nothing, so the honest one counts with at least its length.
  const memoryRatio = Math.max(0, hostile.keptBytes ?? 0) / Math.max(honest.keptBytes ?? 0, honest.length);
  const maxNsPerByte = Math.ceil(
    Math.max(MAX_NS_PER_BYTE, (MAX_SCHEMA_LIMIT_RATIO * 1e6 * schemaLimitMs) / hostile.length),
  );
  const faults = [
    timeRatio > MAX_TIME_RATIO &&
      nsPerByte > maxNsPerByte &&
      `maxTimeRatio=${MAX_TIME_RATIO} maxNsPerByte=${maxNsPerByte}`,
    memoryRatio > MAX_MEMORY_RATIO && `maxMemoryRatio=${MAX_MEMORY_RATIO}`,
    hostile.lineCount > honest.lineCount + MAX_MORE_LINES && `maxMoreLines=${MAX_MORE_LINES}`,
  ].filter((fault) => fault !== false);
  const figures = [
    `length=${Math.round(hostile.length)} timeRatio=${timeRatio.toFixed(1)} nsPerByte=${Math.round(nsPerByte)}`,
    ...(hostile.keptBytes === undefined ? [] : [`memoryRatio=${memoryRatio.toFixed(1)}`]),
    `logLines=${hostile.lineCount}/${honest.lineCount}`,
  ];
  console.log(
    [`${name}: ${figures.join(' ')}`, ...faults.map((limit) => `FAULT: it costs too much: ${limit}`)].join('\n  '),
  );
  return faults.length === 0;
}
