// SPDX-License-Identifier: Apache-2.0
/** The command `inspect`. It prints a typed service's past calls, or its tables at any retained log position. */

import { readStoredResults, type StoredResult, TYPED_RESULTS_FILE_NAME } from '@aeron/cluster/internal';
import { type ClusterToolContext, type ReplayStart, StoredLog, targetPositionOf } from '@aeron/cluster/internal-tool';
import { AeronError, ConfigurationError, EXIT_SUCCESS, type Files, withFields } from '@aeron/core/internal';
import { failureMessage } from '@aeron/service-protocol/internal';
import { readSections } from '../machine/sections.ts';
import { importRules, type PastCall, type ReplayedService, withReplayedServices } from './replayed-service.ts';
import type { TypedToolCall } from './tool-call.ts';

export async function inspect(context: TypedToolCall, args: readonly string[]): Promise<number> {
  const [path = '', subject = 'tables', ...names] = args;
  if (subject !== 'calls' && subject !== 'tables') {
    throw new ConfigurationError(withFields`expected calls or tables: argument=${subject}`);
  }
  const { fromPosition } = context.settings;
  const toPosition = targetPositionOf(context);
  if (subject === 'tables' && fromPosition !== undefined) {
    throw new ConfigurationError(
      `tables are shown at a single log position, so use --to instead of --from: --from=${fromPosition}`,
    );
  }
  const rules = await importRules(context, path);
  const storedLog = new StoredLog(context);
  const from = subject === 'tables' ? toPosition : (fromPosition ?? storedLog.starts[0]?.logPosition ?? 0);
  const start = storedLog.replayStartFor(Math.min(from, toPosition));
  const recordedHashes = new RecordedHashes(context.platform.files, storedLog, start);
  return withReplayedServices(context, async (startService) => {
    const service = await startService(rules, start);
    let outputEndPosition: number | undefined;
    const finishOutput = (): number => {
      if (subject === 'tables') {
        printTables(context, service, names);
      }
      return service.cluster.logPosition;
    };
    // Replay past the requested position up to the next stored hash, to verify that the cluster ran the same code.
    for (const entry of storedLog.entries(start.logPosition)) {
      outputEndPosition ??= entry.position > toPosition ? finishOutput() : undefined;
      if (outputEndPosition !== undefined && recordedHashes.verifiedPosition >= outputEndPosition) {
        break;
      }
      for (const pastCall of await service.apply(entry)) {
        if (pastCall.logPosition > from && outputEndPosition === undefined && matchesFilter(pastCall.name, names)) {
          context.print(formatCall(pastCall), withCustomJson(callRecord(pastCall)));
        }
      }
      const mismatch = await recordedHashes.check(service);
      if (mismatch !== undefined) {
        throw new AeronError(
          'CLUSTER',
          `the given service module is not the code that the cluster ran: ${mismatch.text}`,
        );
      }
    }
    if (outputEndPosition === undefined) {
      finishOutput();
    }
    return EXIT_SUCCESS;
  });
}

/** Whether a call is shown. Built-in calls other than publishes are noisy, so they are shown only if named. */
function matchesFilter(name: string, names: readonly string[]): boolean {
  return names.length > 0 ? names.includes(name) : !name.startsWith('aeron.') || name === 'aeron.publish';
}

/** Prints the rows of the named tables. Without names, prints the row count of each table. */
function printTables({ print }: ClusterToolContext, service: ReplayedService, names: readonly string[]): void {
  const { rules, state, cluster } = service;
  const tables = state.tables.view(rules.tables.keys());
  const unknown = names.find((name) => !Object.hasOwn(tables, name));
  if (unknown !== undefined) {
    const details = withFields`table=${unknown} version=${rules.version} tables=${Object.keys(tables).join()}`;
    throw new AeronError('INVALID_ARGUMENT', withFields`table not found: ${details}`);
  }
  if (names.length === 0) {
    const rowCounts = Object.fromEntries(Object.entries(tables).map(([name, { size }]) => [name, size]));
    const info = { logPosition: cluster.logPosition, version: rules.version };
    const lines = Object.entries(rowCounts).map(([name, count]) => `\n${name}: rows=${count}`);
    const text = `logPosition=${info.logPosition} version=${info.version}${lines.join('')}`;
    print(text, { ...info, rowCounts });
  }
  for (const table of names) {
    for (const [key, row] of tables[table] ?? []) {
      print(`${table} ${formatJson(key)} ${formatJson(row)}`, withCustomJson({ table, key, row }));
    }
  }
}

/** Wraps application data so that JSON output uses `formatJson`, where a bigint is always a string. */
function withCustomJson(info: object): object {
  return { toJSON: () => JSON.parse(formatJson(info)) };
}

function callRecord(pastCall: PastCall) {
  const { logPosition, timeMs, kind, name, caller, input, idempotencyKey, isDuplicate, trace } = pastCall;
  const { outcome } = pastCall;
  return {
    logPosition,
    time: new Date(timeMs).toISOString(),
    ...(kind === 'timers' ? { timer: name } : { command: name, caller }),
    input,
    ...(outcome.code === null
      ? { result: outcome.result }
      : { error: { code: outcome.code, message: failureMessage(outcome), data: outcome.data } }),
    idempotencyKey: idempotencyKey ?? undefined,
    isDuplicate,
    traceparent: trace?.['traceparent'],
  };
}

export function formatCall(pastCall: PastCall): string {
  const { logPosition, timeMs, kind, name, caller, input, idempotencyKey, isDuplicate } = pastCall;
  const { outcome } = pastCall;
  const details = [
    caller !== '' && `caller=${formatJson(caller)}`,
    idempotencyKey !== null && `idempotencyKey=${formatJson(idempotencyKey)}`,
    input !== undefined && `input=${formatJson(input)}`,
    outcome.code === null
      ? `result=${formatJson(outcome.result)}`
      : `error=${outcome.code} ${formatJson(outcome.data ?? failureMessage(outcome))}`,
    isDuplicate === true && '(the result of the first call with this idempotency key)',
  ];
  const title = `${kind === 'timers' ? 'timer ' : ''}${formatJson(name).slice(1, -1)}`;
  return [logPosition, new Date(timeMs).toISOString(), title, ...details.filter(Boolean)].join(' ');
}

/** Formats a value as JSON, with bigints as decimal strings and bytes as base64. */
export function formatJson(value: unknown): string {
  return JSON.stringify(value ?? null, function (this: Record<string, unknown>, key, converted) {
    const each = this[key];
    if (each instanceof Uint8Array) {
      return Buffer.from(each).toString('base64');
    }
    return typeof each === 'bigint' || (typeof each === 'number' && !Number.isFinite(each)) ? `${each}` : converted;
  });
}

// A result hash of the replay that differs from the hash in a snapshot or in the member's results file.

export interface HashMismatch {
  readonly text: string;
  /** The snapshot whose hash differs. Undefined if the differing hash is in the member's results file. */
  readonly snapshot: ReplayStart | undefined;
}

export class RecordedHashes {
  /** The position up to which the replay's results are verified. */
  verifiedPosition: number;
  /** The newest record in the member's results file. Undefined for a backup, which has no such file. */
  readonly #storedRecord: StoredResult | undefined;
  readonly #snapshots: ReadonlyMap<number, ReplayStart>;

  constructor(files: Files, { clusterDirectory, starts }: StoredLog, start: ReplayStart) {
    this.verifiedPosition = start.logPosition;
    const path = `${clusterDirectory}/${TYPED_RESULTS_FILE_NAME}`;
    this.#storedRecord =
      clusterDirectory !== undefined && files.kind(path) === 'file'
        ? readStoredResults(files.read(path), path).at(-1)
        : undefined;
    this.#snapshots = new Map(starts.map((each) => [each.logPosition, each]));
  }

  /** Compares the replay's hash with the one recorded for this position, if any. Call it after each entry. */
  async check({ cluster: { logPosition, time }, state }: ReplayedService): Promise<HashMismatch | undefined> {
    const snapshot = this.#snapshots.get(logPosition);
    const recorded =
      this.#storedRecord?.logPosition === logPosition && this.#storedRecord.key === time
        ? this.#storedRecord
        : undefined;
    const hash = snapshot === undefined ? recorded?.hash : await resultHashOf(snapshot);
    if (hash !== undefined && hash !== state.scalars.resultHash && !state.hasAmbiguousResults) {
      const range = `fromPosition=${this.verifiedPosition} toPosition=${logPosition}`;
      return {
        snapshot,
        text: `a call between these positions produced a different result on replay than it did originally: ${range}`,
      };
    }
    this.verifiedPosition = hash === undefined ? this.verifiedPosition : logPosition;
    return undefined;
  }
}

/** Reads the hash of the results from a snapshot. The scalars come first, so the rest of the snapshot is not read. */
async function resultHashOf({ readSnapshot }: ReplayStart): Promise<number | undefined> {
  let hash: number | undefined;
  const stopSignal = new Error('the hash was found');
  await readSections(readSnapshot?.().body ?? [], () => (name: string, value: number) => {
    if (name === 'resultHash') {
      hash = value;
      throw stopSignal;
    }
  }).catch((error) => (error === stopSignal ? undefined : Promise.reject(error)));
  return hash;
}
