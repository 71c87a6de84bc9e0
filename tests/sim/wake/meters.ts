// SPDX-License-Identifier: Apache-2.0
/**
 * Counts what our code does in a bundled simulation. Wrappers around the ports and the copying functions count the
 * operations, and find the calling directory on the stack. The product has no hook for any of it.
 */
import { readFileSync } from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import zlib from 'node:zlib';
import { AtomicBuffer, type JobWork, Schedule } from '@aeron/core/internal';
import type { SimulatedWorld } from '@aeron/core/internal-testing';
import { SimulatedFiles } from '../../../packages/core/src/platform/sim/simulated-files.ts';
import { SimulatedSocket } from '../../../packages/core/src/platform/sim/simulated-socket.ts';
import { SimulatedWakePipes } from '../../../packages/core/src/platform/sim/simulated-wake-pipes.ts';
import { countFunctionCalls } from './function-calls.ts';

export type Measure = keyof typeof NO_COST;

/** The sums over three members and their client, for one command or one MiB. */
export interface Costs {
  /** By the directory that has caused them, such as `driver/sender`. */
  readonly byDirectory: Record<string, Record<Measure, number>>;
  /** Only for comparing two runs of the same code. */
  readonly functionCalls: number;
}

const NO_COST = { visits: 0, systemCalls: 0, fileCalls: 0, wakeUps: 0, bytes: 0 };
const OUR_CODE = /^packages\/(?!.*\/(sim|testing)\b)/;
/** Buffers, counters, codecs, publications and images. What they do counts for their callers. */
const SHARED_CODE = /^(base|core|codecs|client)\//;
/** A thread that has run no job for longer than two iterations of its event loop has slept. */
const SLEEP_NS = 25_000;
const FILE_CALLS = ['length', 'linkCount', 'read', 'write', 'allocate', 'truncate', 'startSync', 'syncData', 'close'];

// biome-ignore lint/suspicious/noExplicitAny: the wrappers take whatever the wrapped functions take
type Untyped = any;

/** Call it before the first node starts. @param url of the bundle. */
export function startMeters(url: string, world: SimulatedWorld): { begin(): void; end(divisor: number): Costs } {
  const takeCalls = countFunctionCalls((each) => each === url);
  const files = new BundledFiles(url);
  let byDirectory: Costs['byDirectory'] | undefined;
  let isWrapped = false;

  const count = (directory: string | undefined, cost: Cost): void => {
    if (byDirectory !== undefined && directory !== undefined) {
      byDirectory[directory] ??= { ...NO_COST };
      for (const [measure, amount] of Object.entries(cost)) {
        byDirectory[directory][measure as Measure] += amount;
      }
    }
  };

  /** Only the outermost wrapped function counts, so the simulation's own copies do not. */
  const wrap = (
    owner: Untyped,
    name: string,
    cost: (args: Untyped[], result: Untyped, self: Untyped) => Cost,
  ): void => {
    const original = owner[name];
    owner[name] = function (this: unknown, ...args: unknown[]) {
      const isOutermost = !isWrapped;
      isWrapped = true;
      try {
        const result = original.apply(this, args);
        const amounts = cost(args, result, this);
        if (isOutermost && byDirectory !== undefined) {
          count(files.callingDirectory(), amounts);
        }
        return result;
      } finally {
        isWrapped = !isOutermost;
      }
    };
  };
  wrapCopies(wrap);
  wrapPlatform(wrap);

  // The handlers of a poll are our code, so only the simulation's own copies are hidden.
  const { poll } = SimulatedSocket.prototype;
  SimulatedSocket.prototype.poll = function (handler, context, limit, onBatch) {
    const length = poll.call(this, handler, context, limit, onBatch);
    if (byDirectory !== undefined) {
      count(files.callingDirectory(), { systemCalls: 1, bytes: length });
    }
    return length;
  };

  const lastVisitsNs = new Map<unknown, number>();
  const { add } = Schedule.prototype;
  Schedule.prototype.add = function (work, options) {
    const directory = files.callingDirectory() ?? 'other';
    const doWork: JobWork['doWork'] = (now) => {
      if (byDirectory !== undefined) {
        const hasSlept = world.nowNs - (lastVisitsNs.get(this.watches) ?? 0) > SLEEP_NS;
        count(directory, { visits: 1, wakeUps: hasSlept ? 1 : 0 });
        lastVisitsNs.set(this.watches, world.nowNs);
      }
      return work.doWork(now);
    };
    return add.call(this, options?.inner === undefined ? { doWork } : work, options);
  };

  return {
    begin() {
      takeCalls();
      byDirectory = {};
    },
    end(divisor) {
      const counted = byDirectory ?? {};
      byDirectory = undefined;
      const functionCalls = Object.entries(takeCalls())
        .filter(([key]) => files.directoryAt(Number(key.split(':').at(-1))) !== undefined)
        .reduce((sum, [, callCount]) => sum + callCount, 0);
      return {
        byDirectory: mapValues(counted, (row) => mapValues(row, (value) => value / divisor)),
        functionCalls: functionCalls / divisor,
      };
    },
  };
}

type Cost = Partial<Record<Measure, number>>;
type Wrap = (owner: Untyped, name: string, cost: (args: Untyped[], result: Untyped, self: Untyped) => Cost) => void;

function wrapCopies(wrap: Wrap): void {
  const typedArray = Object.getPrototypeOf(Uint8Array.prototype);
  const native = createRequire(new URL('../../packages/archive/', import.meta.url))('@node-rs/crc32');
  wrap(typedArray, 'set', ([source]) => ({ bytes: source.byteLength ?? 0 }));
  wrap(typedArray, 'fill', ([, start = 0, end], _, self) => ({
    bytes: ((end ?? self.length) - start) * self.BYTES_PER_ELEMENT,
  }));
  wrap(Buffer.prototype, 'copy', (_, length) => ({ bytes: length }));
  wrap(Buffer, 'concat', (_, result) => ({ bytes: result.length }));
  wrap(Buffer, 'from', ([source], result) => ({ bytes: ArrayBuffer.isView(source) ? result.length : 0 }));
  wrap(AtomicBuffer.prototype, 'putBytes', ([, , , length]) => ({ bytes: length }));
  for (const [owner, name] of [
    [zlib, 'crc32'],
    [native, 'crc32'],
    [native, 'crc32c'],
  ]) {
    wrap(owner, name, ([bytes]) => ({ bytes: bytes.length }));
  }
  syncBuiltinESMExports();
}

function wrapPlatform(wrap: Wrap): void {
  const fileCall = { systemCalls: 1, fileCalls: 1 };
  let hasWrappedFiles = false;
  wrap(SimulatedFiles.prototype, 'open', (_, file) => {
    for (const name of hasWrappedFiles ? [] : FILE_CALLS) {
      wrap(Object.getPrototypeOf(file), name, ([, , , bytes = 0]) => ({ ...fileCall, bytes }));
    }
    hasWrappedFiles = true;
    return fileCall;
  });
  for (const name of ['kind', 'usableSpace', 'startDirectorySync']) {
    wrap(SimulatedFiles.prototype, name, () => fileCall);
  }
  wrap(SimulatedSocket.prototype, 'send', (_, bytes) => ({ systemCalls: 1, bytes }));
  wrap(SimulatedSocket.prototype, 'sendBatch', ([, , lengths], count) => ({
    systemCalls: 1,
    bytes: lengths.subarray(0, count).reduce((sum: number, length: number) => sum + length, 0),
  }));
  wrap(SimulatedWakePipes.prototype, 'open', (_, writer) => {
    if (writer !== undefined) {
      wrap(writer, 'wake', () => ({ systemCalls: 1 }));
    }
    return {};
  });
}

/** The bundler puts the path of each file before its code. */
class BundledFiles {
  readonly #url: string;
  readonly #starts: { readonly offset: number; readonly directory: string | undefined }[];

  constructor(url: string) {
    this.#url = url;
    this.#starts = Array.from(readFileSync(new URL(url), 'utf8').matchAll(/^\/\/ (\S+\.ts)$/gm), (match) => {
      const path = match[1] as string;
      const [, name, , directory] = path.split('/');
      return { offset: match.index, directory: OUR_CODE.test(path) ? `${name}/${directory}` : undefined };
    });
  }

  /** @returns undefined for the code of tests and of the simulation. */
  directoryAt(offset: number): string | undefined {
    return this.#starts.findLast((start) => start.offset <= offset)?.directory;
  }

  /** The nearest directory on the stack that is not shared code. @returns undefined if the simulation has called. */
  callingDirectory(): string | undefined {
    const { prepareStackTrace, stackTraceLimit } = Error;
    Object.assign(Error, { prepareStackTrace: (_: unknown, sites: unknown) => sites, stackTraceLimit: 16 });
    const sites = new Error().stack as unknown as NodeJS.CallSite[];
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
    // The first two are this function and its wrapper.
    for (const site of sites.slice(2).filter((each) => each.getFileName() === this.#url)) {
      const directory = this.directoryAt(site.getPosition());
      if (directory === undefined || !SHARED_CODE.test(directory)) {
        return directory;
      }
    }
    return 'other';
  }
}

function mapValues<Key extends string, From, To>(from: Record<Key, From>, map: (value: From) => To): Record<Key, To> {
  return Object.fromEntries(Object.entries<From>(from).map(([key, value]) => [key, map(value)])) as Record<Key, To>;
}
