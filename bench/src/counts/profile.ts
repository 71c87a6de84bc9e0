// SPDX-License-Identifier: Apache-2.0
/**
 * Attributes the instructions that callgrind has counted to JavaScript functions. Callgrind knows compiled JavaScript
 * only by its addresses, and V8's map for perf has their names. A function is charged for the native code that it
 * calls.
 */

/**
 * What a count excludes. That includes the garbage collector, because most garbage is simulated datagrams and files.
 */
export const EXCLUDED = ['simulation', 'collector', 'compiler'] as const;

export interface Profile extends Record<(typeof EXCLUDED)[number], number> {
  readonly counted: number;
  /** The parts of `counted`, by `function file` and by `function file > native function`. */
  readonly functions: ReadonlyMap<string, number>;
}

/** Callgrind must add the callers to the name of this function, so that its cost can be subtracted from them. */
export const COLLECTOR = 'v8::internal::Heap::CollectGarbage(';
const COMPILER =
  /Runtime_(Optimize(Turbofan|Maglev)|Compile|BytecodeBudgetInterrupt|InstallBaseline|NotifyDeoptimized)/;
/** These call JavaScript, which is counted separately. */
const CALLS_BACK = /^Builtins_|Microtask|ModuleWrap::Evaluate|ContextifyScript::RunInContext/;
const SIMULATION = /\/dist\/(internal-)?testing\.js| node:internal\/timers| node:timers/;
const OTHER_CODE = 'event loop and promise jobs';

/** @param dump in callgrind's format, with whole names. @param perfMap as V8 writes it for `--perf-basic-prof`. */
export function profileOf(dump: string, perfMap: string): Profile {
  const nameAt = namesOf(perfMap);
  const isScript = (name: string): boolean => nameAt(name) !== undefined;
  const costs = new Map<string, number>();
  const add = (script: string, native: string | undefined, cost: number): void => {
    const key = `${nameAt(script)}${native === undefined ? '' : ` > ${shortName(native)}`}`;
    costs.set(key, (costs.get(key) ?? 0) + cost);
  };
  const excluded = { simulation: 0, collector: 0, compiler: 0 };
  for (const { caller, callee, cost } of costsIn(dump)) {
    if (callee !== undefined && COMPILER.test(shortName(callee))) {
      excluded.compiler += cost;
    } else if (isScript(caller) && (callee === undefined || !(isScript(callee) || CALLS_BACK.test(callee)))) {
      add(caller, callee, cost);
    } else if (callee?.startsWith(COLLECTOR) && callee.split("'")[0]?.endsWith('GCCallbackFlags)')) {
      excluded.collector += cost;
      const callers = callee.split("'");
      const index = callers.findIndex(isScript);
      if (callers.some((name) => COMPILER.test(name))) {
        excluded.compiler -= cost;
      } else if (index > 0) {
        add(callers[index] as string, callers[index - 1], -cost);
      }
    }
  }

  const functions = new Map<string, number>();
  for (const [name, cost] of costs) {
    if (SIMULATION.test(name)) {
      excluded.simulation += cost;
    } else {
      functions.set(name, cost);
    }
  }
  const counted = totalOf(dump) - sumOf(Object.values(excluded));
  functions.set(OTHER_CODE, counted - sumOf(functions.values()));
  return { ...excluded, counted, functions };
}

/** @throws Error if the dump has no total. */
export function totalOf(dump: string): number {
  const total = /^summary: (\d+)/m.exec(dump)?.[1];
  if (total === undefined) {
    throw new Error('the output of callgrind has no total, which is the line that begins with "summary:"');
  }
  return Number(total);
}

/** A cost without a callee is that of the caller's own instructions. */
function* costsIn(dump: string): Generator<{ caller: string; callee: string | undefined; cost: number }> {
  let caller = '';
  let callee: string | undefined;
  for (const line of dump.split('\n')) {
    if (line.startsWith('fn=')) {
      caller = line.slice('fn='.length);
    } else if (line.startsWith('cfn=')) {
      callee = line.slice('cfn='.length);
    } else if (/^\d/.test(line)) {
      yield { caller, callee, cost: Number(line.split(' ')[1] ?? 0) };
      callee = undefined;
    }
  }
}

function shortName(native: string): string {
  return native.replace(/\(anonymous namespace\)::|v8::internal::/g, '').replace(/[('].*/, '');
}

/** @returns a function that names the JavaScript function at an address. For any other code it returns undefined. */
function namesOf(perfMap: string): (address: string) => string | undefined {
  const entries = [...perfMap.matchAll(/^([0-9a-f]+) ([0-9a-f]+) (.*)$/gm)].map(
    ([, start = '', length = '', name]) => ({
      start: Number.parseInt(start, 16),
      length: Number.parseInt(length, 16),
      name,
    }),
  );
  const find = (address: number): string | undefined => {
    // V8 reuses the memory of dead code, so the latest entry applies.
    const name = entries.findLast(({ start, length }) => address >= start && address < start + length)?.name;
    return /^JS:\W'?(.*)/.exec(name ?? '')?.[1]?.replace(/file:\/\/.*\/(packages|node_modules|bench)\//, '');
  };
  const known = new Map<string, string | undefined>();
  return (text) => {
    if (!known.has(text)) {
      known.set(text, text.startsWith('0x') ? find(Number.parseInt(text, 16)) : undefined);
    }
    return known.get(text);
  };
}

function sumOf(values: Iterable<number>): number {
  return [...values].reduce((sum, value) => sum + value, 0);
}
