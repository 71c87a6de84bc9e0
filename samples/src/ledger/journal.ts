// SPDX-License-Identifier: Apache-2.0
/** A downstream consumer: a file with one line for each event of the ledger. */
import { appendFile, readFile, truncate } from 'node:fs/promises';
import type { ServiceClient } from '@aeron/typed';
import type { v2 } from './ledger.ts';

export type Ledger = ServiceClient<NonNullable<typeof v2.shape>>;

export function toJson(value: unknown): string {
  return JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? String(field) : field));
}

/**
 * The file itself records where to resume. So it gets each event exactly once, even if this process is killed. If the
 * ledger was restored to an earlier time, it fails with INCARNATION_CHANGED. In that case, start a new file.
 */
export async function keepJournal(ledger: Ledger, path: string): Promise<void> {
  const content = await readFile(path, { flag: 'a+' });
  await truncate(path, content.lastIndexOf('\n') + 1); // a line truncated by a crash
  const lastLine = content.toString().split('\n').at(-2);
  const from = lastLine === undefined ? 'start' : JSON.parse(lastLine).checkpoint;
  for await (const event of ledger.events.read({ from })) {
    await appendFile(path, `${toJson(event)}\n`);
  }
}
