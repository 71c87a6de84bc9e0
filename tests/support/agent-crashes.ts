// SPDX-License-Identifier: Apache-2.0
/** Ways to crash each agent of a driver. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Aeron } from '@aeron/client';
import { variants } from './variants.ts';

export const STREAM = 1001;
const HOST = 'crash.invalid';

const AGENTS = ['sender', 'receiver', 'native resources', 'conductor'] as const;
type AgentName = (typeof AGENTS)[number];

/**
 * Suppliers that run in the thread of the agent and crash it. The receiver calls its supplier once before the crash.
 */
const SUPPLIERS: Readonly<Record<AgentName, string>> = {
  sender: 'flowControl: () => crash()',
  receiver: 'receiveEndpointLoss: () => (++calls < 2 ? {} : crash())',
  'native resources': `nameResolver: (hosts) => ({
    name: 'crashing',
    lookup: (name) => name,
    resolve: (host, parameter, isAgain) => (host === '${HOST}' ? crash() : hosts.resolve(host, parameter, isAgain)),
  })`,
  conductor: 'congestionControl: () => crash()',
};

const CRASHES = {
  'ends its thread': 'process.exit(7)',
  throws: "setTimeout(() => { throw new Error('crashed on purpose'); })",
  'forgets a rejection': "setTimeout(() => { Promise.reject(new Error('crashed on purpose')); })",
  hangs: `require('node:fs').writeFileSync(__filename + '.hangs', '');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`,
};
export type CrashMode = keyof typeof CRASHES;

/** It crashes once. A repeated SETUP frame can call the supplier again before the driver has shut down. */
export function suppliersModule(directory: string, agent: AgentName, way: CrashMode): string {
  const path = join(directory, `crash-${agent.replaceAll(' ', '-')}-${way.length}.cjs`);
  writeFileSync(
    path,
    `let calls = 0;\nlet crash = () => { crash = () => {}; ${CRASHES[way]}; };\nexports.suppliers = { ${SUPPLIERS[agent]} };\n`,
  );
  return path;
}

/** Makes the driver call the crashing supplier of an agent. @param channel of an existing subscription. */
export function provoke(aeron: Aeron, agent: AgentName, channel: string): void {
  const other = channel.replace(/\d+$/, '0');
  const add = {
    sender: () => aeron.addPublication(channel, STREAM),
    receiver: () => aeron.addSubscription(other, STREAM),
    'native resources': () => aeron.addPublication(`aeron:udp?endpoint=${HOST}:40123`, STREAM),
    conductor: () => aeron.addPublication(channel, STREAM),
  }[agent];
  add().catch(() => undefined); // the driver may never respond
}

const MODES = ['SHARED', 'SHARED_NETWORK', 'DEDICATED'] as const;
export const CELLS = variants(
  MODES.flatMap((threadingMode) => AGENTS.map((agent) => ({ threadingMode, agent }))),
  // Each agent, and each mode.
  ({ threadingMode, agent }) => AGENTS.indexOf(agent) % MODES.length === MODES.indexOf(threadingMode),
);

export const FEW_MODES = variants(MODES, (mode) => mode === 'DEDICATED');
