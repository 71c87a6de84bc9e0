// SPDX-License-Identifier: Apache-2.0
/**
 * Counts what the stages do in a bundled simulation. V8's coverage gives the function calls. Wrappers around the ports
 * and the copying functions give the rest, and find the stage on the stack. The product has no hook for any of it.
 */
import { readFileSync } from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import zlib from 'node:zlib';
import { AtomicBuffer, type JobWork, Schedule } from '@aeron/core/internal';
import type { SimulatedWorld } from '@aeron/core/testing';
import { countFunctionCalls } from '../../../bench/src/function-calls.ts';
import { SimulatedFiles } from '../../../packages/core/src/platform/sim/simulated-files.ts';
import { SimulatedSocket } from '../../../packages/core/src/platform/sim/simulated-socket.ts';
import { SimulatedWakePipes } from '../../../packages/core/src/platform/sim/simulated-wake-pipes.ts';
import { type Ledger, MEASURES, type Measure, STAGES, type Stage } from './ledger-stages.ts';

const OUR_CODE = /^packages\/(?!.*\/(sim|testing)\b)/;
/** A thread that has run no job for longer than two turns of its event loop has slept. */
const SLEEP_NS = 25_000;
const FILE_CALLS = ['length', 'linkCount', 'read', 'write', 'allocate', 'truncate', 'startSync', 'syncData', 'close'];

// biome-ignore lint/suspicious/noExplicitAny: the wrappers take whatever the wrapped functions take
type Untyped = any;

/** Call it before the first node starts. @param url of the bundle. */
export function startMeters(url: string, world: SimulatedWorld): { begin(): void; end(divisor: number): Ledger } {
  const takeCalls = countFunctionCalls((each) => each === url);
  const files = new BundledFiles(url);
  let ledger: Ledger | undefined;
  let isWrapped = false;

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
        const row = isOutermost ? ledger?.[files.callingStage() as Stage] : undefined;
        for (const [measure, amount] of row === undefined ? [] : Object.entries(amounts)) {
          (row as Record<string, number>)[measure] = (row?.[measure as Measure] ?? 0) + amount;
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
  SimulatedSocket.prototype.poll = function (handler, context, limit, onRun) {
    const length = poll.call(this, handler, context, limit, onRun);
    const row = ledger?.[files.callingStage() as Stage];
    if (row !== undefined) {
      row.systemCalls++;
      row.bytes += length;
    }
    return length;
  };

  const lastVisitsNs = new Map<unknown, number>();
  const { add } = Schedule.prototype;
  Schedule.prototype.add = function (work, options) {
    const stage = files.callingStage() ?? 'schedule';
    const doWork: JobWork['doWork'] = (now) => {
      if (ledger !== undefined) {
        ledger[stage].visits++;
        ledger[stage].wakeUps += world.nowNs - (lastVisitsNs.get(this.watches) ?? 0) > SLEEP_NS ? 1 : 0;
        lastVisitsNs.set(this.watches, world.nowNs);
      }
      return work.doWork(now);
    };
    return add.call(this, options?.inner === undefined ? { doWork } : work, options);
  };

  return {
    begin() {
      takeCalls();
      ledger = mapValues(STAGES, () => mapValues(MEASURES, () => 0));
    },
    end(divisor) {
      const counted = ledger as Ledger;
      ledger = undefined;
      for (const [key, count] of Object.entries(takeCalls())) {
        const stage = files.stageAt(Number(key.split(':').at(-1)));
        if (stage !== undefined) {
          counted[stage].calls += count;
        }
      }
      return mapValues(counted, (row) => mapValues(row, (value) => value / divisor));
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
  wrap(SimulatedSocket.prototype, 'sendRun', ([, , lengths], count) => ({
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
  readonly #starts: { readonly offset: number; readonly stage: Stage | undefined }[];

  constructor(url: string) {
    this.#url = url;
    this.#starts = Array.from(readFileSync(new URL(url), 'utf8').matchAll(/^\/\/ (\S+\.ts)$/gm), (match) => {
      const path = match[1] as string;
      const [stage] = Object.entries(STAGES).find(([, files]) => files.test(path.replace('packages/', ''))) ?? [];
      return { offset: match.index, stage: OUR_CODE.test(path) ? (stage as Stage) : undefined };
    });
  }

  /** @returns undefined for the code of tests and of the simulation. */
  stageAt(offset: number): Stage | undefined {
    return this.#starts.findLast((start) => start.offset <= offset)?.stage;
  }

  /** The nearest stage on the stack. @returns undefined if the simulation has called. */
  callingStage(): Stage | undefined {
    const { prepareStackTrace, stackTraceLimit } = Error;
    Object.assign(Error, { prepareStackTrace: (_: unknown, sites: unknown) => sites, stackTraceLimit: 16 });
    const sites = new Error().stack as unknown as NodeJS.CallSite[];
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
    // The first two are this function and its wrapper.
    for (const site of sites.slice(2).filter((each) => each.getFileName() === this.#url)) {
      const stage = this.stageAt(site.getPosition());
      if (stage !== 'mechanism' && stage !== 'schedule') {
        return stage;
      }
    }
    return 'schedule';
  }
}

function mapValues<Key extends string, From, To>(from: Record<Key, From>, map: (value: From) => To): Record<Key, To> {
  return Object.fromEntries(Object.entries<From>(from).map(([key, value]) => [key, map(value)])) as Record<Key, To>;
}
