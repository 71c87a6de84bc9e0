// SPDX-License-Identifier: Apache-2.0
/** Alternatives to Aeron for Node programs, and how to run them. */

import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../tests/support/ports.ts';
import type { Scale } from '../workloads/scale.ts';
import { Program, type Values } from './program.ts';

export interface PeerRun {
  readonly peer: PeerName;
  readonly mode: 'rate' | 'round-trips';
  /** Message length, bytes. */
  readonly length: number;
  /** For alternatives with several transports. */
  readonly transport: 'ipc' | 'network';
  /** Converts the results of the alternative's program to the values of the workload. */
  values(result: Values): Values;
}

/** The floor (the lower bound) is a bare Node program that does the work of a cluster request, and nothing else. */
export const PEERS = ['dgram', 'MessageChannel', 'zeromq.js', 'NATS', 'floor'] as const;

export type PeerName = (typeof PEERS)[number];

const PROGRAM = join(dirname(fileURLToPath(import.meta.url)), 'peer.js');

/** @returns the reason why it can't be measured here, or undefined. */
export function missingPeer(peer: PeerName): string | undefined {
  if (peer === 'NATS' && spawnSync('nats-server', ['--version']).status !== 0) {
    return 'nats-server is not on the PATH (go install github.com/nats-io/nats-server/v2@v2.15.4)';
  }
  if (peer !== 'zeromq.js') {
    return undefined;
  }
  try {
    createRequire(import.meta.url)('zeromq');
    return undefined;
  } catch (error) {
    return `zeromq could not be loaded (${(error as Error).message.split('\n')[0]})`;
  }
}

export async function runPeer({ peer, mode, length, transport, values }: PeerRun, scale: Scale): Promise<Values> {
  const port = await freePort();
  const args = {
    peer,
    mode,
    length,
    role: 'main',
    address: addressOf(peer, transport, port),
    warmUpMs: scale.warmUpMs,
    windowMs: scale.windowMs,
  };
  const pairs = Object.entries(args).map(([name, value]) => `${name}=${value}`);
  return values(await new Program({ command: process.execPath, args: [PROGRAM, ...pairs] }).result());
}

function addressOf(peer: PeerName, transport: PeerRun['transport'], port: number): string {
  if (peer !== 'zeromq.js') {
    return String(port);
  }
  return transport === 'ipc'
    ? `ipc://${join(tmpdir(), `aeron-bench-${process.pid}-${port}`)}`
    : `tcp://127.0.0.1:${port}`;
}
