// SPDX-License-Identifier: Apache-2.0
/**
 * The contenders: this implementation and Java Aeron, each with a driver and programs that have the same arguments.
 */

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { JavaPrograms } from '../java/maven.ts';
import type { Command } from './program.ts';

export type ProgramName =
  | 'bulk-end'
  | 'delay-line'
  | 'publisher'
  | 'subscriber'
  | 'sweep'
  | 'duplex'
  | 'awaited'
  | 'ping'
  | 'pong'
  | 'circuit'
  | 'simulated-calls'
  | 'responder'
  | 'paired-echo'
  | 'paired-end'
  | 'paired-subscriber'
  | 'tail'
  | 'topic-member'
  | 'cluster-client'
  | 'kernel-calls'
  | 'archive'
  | 'recording';

export type ProgramArguments = Readonly<Record<string, string | number>>;

/** Properties of the driver. They are the same on both sides. */
export type DriverProperties = Readonly<Record<string, string | number>>;

const OURS = 'TypeScript';
const JAVA = 'Java';

export interface Contender {
  readonly name: string;
  driver(directory: string, properties: DriverProperties): Command;
  program(name: ProgramName, args: ProgramArguments, properties: DriverProperties): Command;
  /** A complete cluster member, with a service that echoes each message. */
  clusterNode(properties: DriverProperties): Command;
}

const DIST = dirname(fileURLToPath(import.meta.url));

export const ours: Contender = {
  name: OURS,
  driver: (directory, properties) => ({
    command: process.execPath,
    args: [
      aeronmd(),
      ...defines({
        'aeron.dir': directory,
        'aeron.dir.delete.on.start': 'true',
        'aeron.dir.delete.on.shutdown': 'true',
        ...properties,
      }),
    ],
    endsBySignal: true,
  }),
  program: (name, args) => ({ command: process.execPath, args: [join(DIST, `${name}.js`), ...pairs(args)] }),
  clusterNode: (properties) => ({
    command: process.execPath,
    args: [aeronCluster(), 'node', join(DIST, 'cluster-service.js'), ...defines(properties)],
    endsBySignal: true,
  }),
};

/** @returns undefined if Java Aeron is not available. */
export function javaContender(java: JavaPrograms): Contender | undefined {
  if ('missing' in java) {
    return undefined;
  }
  const { options, main } = java;
  return {
    name: JAVA,
    driver: (directory, properties) => ({
      command: 'java',
      args: [...options, ...defines({ ...THREADS, ...properties }), main, 'driver', `directory=${directory}`],
    }),
    program: (name, args, properties) => ({
      command: 'java',
      args: [...options, ...defines({ ...THREADS, ...properties }), main, name, ...pairs(args)],
    }),
    clusterNode: (properties) => ({
      command: 'java',
      args: [...options, ...defines({ ...THREADS, ...properties }), main, 'cluster-node'],
    }),
  };
}

/** The only default that differs: this driver is SHARED unless configured otherwise. */
const THREADS: DriverProperties = { 'aeron.threading.mode': 'SHARED' };

/** Resolved at run time, because the packages can differ from those at build time. */
function aeronmd(): string {
  return join(dirname(createRequire(import.meta.url).resolve('@aeron/driver')), 'bin', 'aeronmd.js');
}

/** The command `aeron-archive`, with its driver. */
export function aeronArchive(properties: DriverProperties): Command {
  const path = join(dirname(createRequire(import.meta.url).resolve('@aeron/archive')), 'bin', 'aeron-archive.js');
  return { command: process.execPath, args: [path, ...defines(properties)], endsBySignal: true };
}

/** The command `aeron-topics serve`. */
export function topicServer(options: readonly string[]): Command {
  const path = join(dirname(createRequire(import.meta.url).resolve('@aeron/topics')), 'bin', 'aeron-topics.js');
  return { command: process.execPath, args: [path, 'serve', ...options], endsBySignal: true };
}

function aeronCluster(): string {
  return join(dirname(createRequire(import.meta.url).resolve('@aeron/cluster')), 'bin', 'aeron-cluster.js');
}

function defines(properties: DriverProperties): string[] {
  return Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
}

function pairs(args: ProgramArguments): string[] {
  return Object.entries(args).map(([name, value]) => `${name}=${value}`);
}
