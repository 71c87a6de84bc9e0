// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --phases` and `--distance`: a topic server under full load, over time and over distance. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ours } from './contenders/contender.ts';
import { type Command, Program, type Values } from './contenders/program.ts';
import type { Options } from './options.ts';
import { describeMachine } from './report/machine.ts';

const PORTS = [19370, 19380, 19390];
const JOBS = [
  { name: '256 B, 1,000 in flight', length: 256, inFlight: 1000 },
  { name: '16 KiB, 200 in flight', length: 16 * 1024, inFlight: 200 },
];
const DEFAULT_WINDOW_SECONDS = 10;
const WARM_UP_WINDOWS = 6;
const ROUND_TRIPS_MS = [0, 2, 4, 20];
/** What the default `net.core.rmem_max` allows. */
const STOCK_LINUX = {
  'aeron.socket.so_rcvbuf': '208k',
  'aeron.rcv.initial.window.length': '208k',
  'aeron.receiver.io.vector.capacity': '16',
};

/** Cold is the first window, warm the seventh, and failover the one after the leader was killed. */
export async function phases(root: string, options: Options): Promise<number> {
  const windowMs = 1000 * (options.seconds ?? DEFAULT_WINDOW_SECONDS);
  const rows = [];
  console.log(describeMachine());
  for (const job of chosenJobs(options)) {
    const plan = { windowMs, warmUpMs: WARM_UP_WINDOWS * windowMs, hasFailover: true };
    const values = await new Program(commandOf(root, job, plan, {})).result();
    rows.push(...['cold', 'warm', 'failover'].map((phase) => ({ job: job.name, phase, ...figuresOf(values, phase) })));
  }
  console.table(rows);
  return 0;
}

/** It needs Linux, root, iproute2 and a C compiler. */
export async function distance(root: string, options: Options): Promise<number> {
  const windowMs = 1000 * (options.seconds ?? DEFAULT_WINDOW_SECONDS);
  const delayLine = join(root, '.build', 'delay-line');
  const rows = [];
  execFileSync('cc', ['-O2', '-o', delayLine, join(root, 'bench', 'c', 'delay-line.c')]);
  console.log(describeMachine());
  for (const job of chosenJobs(options)) {
    for (const roundTripMs of ROUND_TRIPS_MS) {
      const command = commandOf(root, job, { windowMs, warmUpMs: windowMs, hasFailover: false }, STOCK_LINUX);
      const values = await new Program(withDelay(command, delayLine, roundTripMs)).result();
      rows.push({ job: job.name, 'round trip, ms': roundTripMs, ...figuresOf(values, 'warm') });
    }
  }
  console.table(rows);
  return 0;
}

function chosenJobs({ only }: Options): typeof JOBS {
  return JOBS.filter(({ name }) => only.length === 0 || only.some((text) => name.includes(text)));
}

function commandOf(
  root: string,
  { length, inFlight }: (typeof JOBS)[number],
  plan: { readonly windowMs: number; readonly warmUpMs: number; readonly hasFailover: boolean },
  properties: Readonly<Record<string, string>>,
): Command {
  const args = {
    ...plan,
    hasFailover: String(plan.hasFailover),
    length,
    inFlight,
    peers: PORTS.map((port) => `127.0.0.1:${port}`).join(),
    server: join(root, 'packages', 'topics', 'dist', 'bin', 'aeron-topics.js'),
    properties: JSON.stringify(properties),
  };
  return { ...ours.program('phases', args, {}), plannedMs: plan.warmUpMs + 2 * plan.windowMs };
}

/** In a network of its own, what goes to or comes from a port for consensus, log or catch-up takes the delay line. */
function withDelay(command: Command, delayLine: string, roundTripMs: number): Command {
  const rules = PORTS.flatMap((port) =>
    ['sport', 'dport'].map((end) => `ip rule add pref 10 iif lo ipproto 17 ${end} ${port + 3}-${port + 5} table 100`),
  );
  const script = [
    'ip link set lo up',
    'ip tuntap add far mode tun vnet_hdr',
    `"$0" far ${500 * roundTripMs} & trap "kill $!" EXIT`,
    'ip link set far up txqueuelen 10000',
    'cd /proc/sys/net/ipv4/conf',
    'echo 1 | tee far/route_localnet > far/accept_local',
    'echo 0 | tee all/rp_filter > far/rp_filter',
    'cd "$OLDPWD"',
    'ip route add default dev far src 127.0.0.1 table 100',
    'ip rule add pref 100 table local',
    'ip rule del pref 0',
    ...rules,
    '"$@"',
  ];
  const args = ['--net', 'sh', '-ec', script.join('\n'), delayLine, command.command, ...command.args];
  return { ...command, command: 'unshare', args };
}

function figuresOf(values: Values, phase: string) {
  const figure = (name: string): number | undefined => {
    const value = values[`${phase}.${name}`];
    return typeof value === 'number' ? Number(value.toPrecision(3)) : undefined;
  };
  return {
    'messages/s': figure('rate'),
    "members' CPU for one, µs": figure('cpuUs'),
    'system calls for a MiB on a member': figure('systemCalls'),
    'least ÷ most written': figure('keptUp'),
  };
}
