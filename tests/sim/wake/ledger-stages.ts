// SPDX-License-Identifier: Apache-2.0
/** The rows and columns of the ledger. See ADR 265. */

/** A file belongs to the first stage that matches its path below `packages`. */
export const STAGES = {
  producer:
    /^services\/src\/(topics|session|client)|^cluster\/src\/(client|typed\/open-client)|^client\/src\/(waiting|servers\/session)/,
  sender: /^driver\/src\/sender/,
  receiver: /^driver\/src\/receiver/,
  'flow control': /^driver\/src/,
  ingress: /^cluster\/src\/module\/sessions\/ingress|^client\/src\/servers/,
  admission: /^cluster\/src\/module\/sessions/,
  log: /^cluster\/src\/module\/base\/log-publisher/,
  recorder: /^archive\/src\/(?!checksum\/checksum)/,
  follower: /^cluster\/src\/module\/log\/module-log-reader/,
  consensus: /^cluster\/src\/(consensus|module|state|recordings|files\/member)/,
  answers: /^cluster\/src\/(machine\/(replies|record-queue)|service\/client-session)/,
  service: /^cluster\/src\/(service|typed|machine|topics|files|divergence)|^services\/src/,
  schedule: /^core\/src\/(agent|wake|threads)|^cluster\/src\/launcher/,
  /** Buffers, counters, codecs, publications and images. All but their function calls count for their callers. */
  mechanism: /./,
} as const;

export const MEASURES = {
  visits: 'visits of jobs',
  calls: 'function calls',
  systemCalls: 'system calls',
  fileCalls: 'of those on files',
  wakeUps: 'wake-ups',
  bytes: 'bytes touched',
} as const;

export type Stage = keyof typeof STAGES;
export type Measure = keyof typeof MEASURES;
/** The sums over three members and their client, for one command or one MiB. */
export type Ledger = Record<Stage, Record<Measure, number>>;

export function totalOf(ledger: Ledger, measure: Measure): number {
  return Object.values(ledger).reduce((sum, row) => sum + row[measure], 0);
}
