// SPDX-License-Identifier: Apache-2.0
/** Turns the options of `--paired` into the workloads to run. */
import {
  type Link,
  type Load,
  PAIRED_WORKLOADS,
  type PairedName,
  type PairedWorkload,
  type Size,
} from './workloads.ts';

/** The values of the command line. Those that are undefined keep the default of each workload. */
export interface PairedOptions {
  readonly against: readonly string[];
  readonly sizes: readonly string[] | undefined;
  readonly loads: readonly string[] | undefined;
  readonly links: readonly string[] | undefined;
  readonly rows: number | undefined;
  readonly warmUpMs: number | undefined;
  readonly sliceMs: number | undefined;
  readonly pauseMs: number | undefined;
  /** `NAME=VALUE`, for the processes of this build only. */
  readonly variables: readonly string[];
}

export interface PlannedWorkload extends PairedWorkload {
  readonly name: PairedName;
}

/** A message has a sequence number and a flag. */
const SIZE_MIN = 5;

/** @throws Error with the invalid value. */
export function planWorkloads(only: readonly string[], options: PairedOptions): PlannedWorkload[] {
  const [sizes, loads] = [options.sizes?.map(parseSize), options.loads?.map(parseLoad)];
  options.links?.forEach(parseLink);
  const names = Object.keys(PAIRED_WORKLOADS);
  return (only.length === 0 ? names : only).map((name) => {
    if (!names.includes(name)) {
      throw new Error(`unknown workload: ${name}. Use ${names.join(', ')}`);
    }
    const workload: PairedWorkload = PAIRED_WORKLOADS[name as PairedName];
    return {
      name: name as PairedName,
      peers: workload.peers,
      sizes: sizes ?? workload.sizes,
      ...(workload.loads && { loads: loads ?? workload.loads }),
      ...(workload.links && { links: options.links ?? workload.links }),
      ...(workload.rows && { rows: options.rows ?? workload.rows }),
      warmUpMs: options.warmUpMs ?? workload.warmUpMs,
      sliceMs: options.sliceMs ?? workload.sliceMs,
      pauseMs: options.pauseMs ?? workload.pauseMs,
    };
  });
}

function parseSize(text: string): Size {
  const [, digits, suffix] = /^(\d+)(k?)$/.exec(text) ?? [];
  const length = Number(digits) * (suffix === 'k' ? 1024 : 1);
  if (text !== 'mixed' && !(length >= SIZE_MIN)) {
    throw new Error(`--sizes takes mixed, or lengths from ${SIZE_MIN} bytes such as 32 or 2k: ${text}`);
  }
  return text === 'mixed' ? text : length;
}

export function parseLink(text: string): Link {
  const [, megabits, rttMs, queueMs, lossPercent = 0, shared] =
    /^([1-9]\d*)\/(\d+)\/(\d+)(?:\/(\d\d?(?:\.\d+)?)%)?(\/shared)?$/.exec(text) ?? [];
  if (megabits === undefined) {
    throw new Error(
      `--links takes Mbit/s, round trip and queue in ms, such as 100/30/20 or 20/30/50/1%/shared: ${text}`,
    );
  }
  return {
    megabits: Number(megabits),
    rttMs: Number(rttMs),
    queueMs: Number(queueMs),
    lossPercent: Number(lossPercent),
    isShared: shared !== undefined,
  };
}

function parseLoad(text: string): Load {
  const [, digits, suffix] = /^([1-9]\d*)(\/s)?$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new Error(`--loads takes calls in flight such as 200, or calls per second such as 2000/s: ${text}`);
  }
  return suffix === undefined ? { inFlight: Number(digits) } : { perSecond: Number(digits) };
}
