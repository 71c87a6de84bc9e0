// SPDX-License-Identifier: Apache-2.0
/** One attack on new members, while an honest caller measures its calls. It needs Linux. */
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { constants, setPriority } from 'node:os';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { processFootprint } from '../../../../tests/support/proc.ts';
import { JobEnvironment, onceStarted } from '../everyday/job-environment.ts';
import { Attacker } from './attacker.ts';
import { ATTACKS, type AttackName, type Choices } from './attacks.ts';
import { planMembers, ROOM_COUNT, RoleProcess, type Target, tokenOf } from './victim.ts';

const CALL_INTERVAL_MS = 20;
const CALL_TIMEOUT_MS = 15_000;
const WARM_UP_MS = 2000;
const MIB = 1024 ** 2;

export interface RoundPlan {
  readonly attack: AttackName;
  /** A parameter that is missing has its first choice. */
  readonly choices?: Choices;
  readonly isRepeated?: boolean;
  readonly hasTls?: boolean;
  /** With this, there are three members. The leader is killed during the attack, and then replays its log. */
  readonly hasFailover?: boolean;
}

/** Runs in the process of the attacker. It responds to `launchAttack` when it sends its first byte. */
export async function runAttacker({
  attack,
  choices,
  isRepeated,
  target,
}: RoundPlan & { target: Target }): Promise<void> {
  // A real attacker has its own machine, so this one gets only the time that the member and the honest caller leave.
  setPriority(constants.priority.PRIORITY_LOW);
  const attacker = new Attacker(target);
  const { parameters, prepare } = ATTACKS[attack];
  const first = Object.fromEntries(Object.entries(parameters).map(([name, [choice]]) => [name, choice]));
  const prepared = prepare(attacker, { ...first, ...choices });
  process.on('message', async (message) => {
    const launchAttack = await prepared;
    const reply = (): unknown => process.send?.(attacker.sentBytes);
    if (message !== 'strike') {
      reply();
      return;
    }
    attacker.onNextWrite = reply;
    do {
      await launchAttack();
    } while (isRepeated);
  });
}

/** Alice alternates between a command, and a message of 2 KiB that she awaits in her event stream. */
export class HonestCaller {
  readonly failures: string[] = [];
  readonly #target: Target;
  readonly #token: string;
  readonly #agent: http.Agent;
  readonly #awaited = new Map<string, (value: unknown) => void>();
  #callCount = 0;

  constructor(target: Target) {
    this.#target = target;
    this.#token = tokenOf(target, 'alice');
    this.#agent = new (target.hasTls ? https : http).Agent({ keepAlive: true, rejectUnauthorized: false });
  }

  async follow(): Promise<void> {
    await onceStarted(async () => (await this.#request('/commands/ping', 'null')).resume());
    createInterface(await this.#request('/topics/news/messages?from=now'))
      .on('line', (line) => this.#awaited.get(/<\d+>/.exec(line)?.[0] ?? '')?.(line))
      .on('error', (error: Error) => this.failures.push(`the event stream has failed: ${error.message}`));
  }

  /** @returns the duration. A call that fails counts as one that has timed out. */
  async call(): Promise<number> {
    const startMs = performance.now();
    const late = sleep(CALL_TIMEOUT_MS, 'no response', { ref: false });
    const failure = await Promise.race([this.#callOnce().catch(String), late]);
    if (failure === undefined) {
      return performance.now() - startMs;
    }
    this.failures.push(failure);
    return CALL_TIMEOUT_MS;
  }

  /** Calls at a fixed rate, so that a stall delays as many calls as it would in production. */
  async p99Ms(ended: Promise<unknown>): Promise<number> {
    const calls: Promise<number>[] = [];
    const stopped = ended.then(() => false);
    while (await Promise.race([stopped, sleep(CALL_INTERVAL_MS, true)])) {
      calls.push(this.call());
    }
    return Float64Array.from(await Promise.all(calls)).sort()[Math.ceil(0.99 * calls.length) - 1] as number;
  }

  async #callOnce(): Promise<undefined> {
    if (++this.#callCount % 2 === 0) {
      await (await this.#request('/commands/ping', 'null')).toArray();
      return;
    }
    const mark = `<${this.#callCount}>`;
    const arrived = new Promise((resolve) => this.#awaited.set(mark, resolve));
    await (await this.#request('/topics/news/messages', JSON.stringify(mark.padEnd(2048)))).toArray();
    await arrived;
  }

  async #request(path: string, body?: string): Promise<http.IncomingMessage> {
    const { port, hasTls } = this.#target;
    const type = body === undefined ? { accept: 'text/event-stream' } : { 'content-type': 'application/json' };
    const headers = { authorization: `Bearer ${this.#token}`, ...type };
    const options = { host: '127.0.0.1', port, path, headers, method: body ? 'POST' : 'GET', agent: this.#agent };
    const request = (hasTls ? https : http).request(options).on('error', () => undefined); // the response reports it
    const [response] = await once(request.end(body), 'response');
    if (response.statusCode !== 200) {
      throw new Error(`status=${response.statusCode} ${(await response.toArray()).join('')}`);
    }
    return response;
  }
}

export function runRound(plan: RoundPlan, windowMs: number) {
  const environment = new JobEnvironment();
  return environment.closeAfter(measure(environment, plan, windowMs));
}

async function measure(environment: JobEnvironment, plan: RoundPlan, windowMs: number) {
  const planned = planMembers(environment, plan.hasFailover ? 3 : 1, plan.hasTls ?? false);
  const start = (each: (typeof planned)[0]) => ({
    ...each,
    child: environment.own(new RoleProcess('member', each.options)),
  });
  const members = planned.map(start);
  const at = (id: number) => members[id % members.length] as (typeof members)[0];
  const leaderId = Number(await at(0).child.ask(plan.attack === 'reads' ? ROOM_COUNT : 1));
  const { target, child } = at(leaderId + 1);
  const alice = new HonestCaller(target);
  await alice.follow();
  const attacker = environment.own(new RoleProcess('attacker', { ...plan, target }));
  await attacker.ask('prepare');
  for (const endMs = performance.now() + WARM_UP_MS; performance.now() < endMs;) {
    await alice.call();
  }
  const quietP99Ms = await alice.p99Ms(sleep(windowMs));
  const before = processFootprint(child.pid);
  let [growthMiB, cpuMs] = [0, 0];
  const sampling = setInterval(() => {
    const now = processFootprint(child.pid);
    growthMiB = Math.max(growthMiB, (now.residentBytes - before.residentBytes) / MIB || 0);
    cpuMs = now.cpuMs - before.cpuMs || cpuMs;
  }, 100).unref();
  const begun = attacker.ask('strike');
  if (plan.hasFailover) {
    await begun;
    await sleep(1000);
    await at(leaderId).child.close();
    await alice.call();
  }
  const p99Ms = await alice.p99Ms(begun.then(() => sleep(windowMs)));
  const sentBytes = Number(await attacker.ask('count'));
  clearInterval(sampling);
  await attacker.close();
  const faults = alice.failures.slice(0, 1).map((text) => `${alice.failures.length} honest calls have failed: ${text}`);
  if (plan.hasFailover) {
    // The gateway responds to a command only after the thread of its own member has checked it.
    members[leaderId] = start(at(leaderId));
    await new HonestCaller(at(leaderId).target).follow().catch((error) => faults.push(`after a restart: ${error}`));
  }
  for (const { hasExited, stderr } of members.map((member) => member.child)) {
    faults.push(...(stderr.match(/(the gateway failed|internal gateway error).*/) ?? []));
    faults.push(...(hasExited ? [`a member has ended: ${/FATAL.*/.exec(stderr) ?? stderr.slice(-500)}`] : []));
  }
  return { figures: { growthMiB, cpuMs, quietP99Ms, p99Ms, sentBytes }, faults };
}
