// SPDX-License-Identifier: Apache-2.0
/** `aeron-stat --explain`: watches a driver for a moment, and prints the findings that aeron-view shows. */

import { explain } from '../../findings/explain.ts';
import { type Finding, LASTING_MS } from '../../findings/finding.ts';
import { flowsOf } from '../../findings/flows.ts';
import { countText } from '../../findings/wording.ts';
import { MachineObserver } from '../../observe/machine-observer.ts';
import { openCncFile, pause } from '../driver-files.ts';
import { jsonLine } from '../text/json.ts';
import { printable } from '../text/printable.ts';
import { type ToolCall, textOf } from '../tool-call.ts';

const SAMPLE_INTERVAL_MS = 500;
const WATCH_MS = LASTING_MS + 2 * SAMPLE_INTERVAL_MS;

/** @throws AeronError as `openCncFile`. */
export async function* explainStat(call: ToolCall): AsyncGenerator<string> {
  (await openCncFile(call)).close(); // waits for a driver that is starting, and fails like the other tools
  const observer = new MachineObserver(call.ports, [call.directory]);
  let drivers = observer.sample();
  for (let watchedMs = 0; watchedMs < WATCH_MS; watchedMs += SAMPLE_INTERVAL_MS) {
    await pause(call.ports, SAMPLE_INTERVAL_MS, call.signal);
    if (call.signal.aborted) {
      return;
    }
    drivers = observer.sample();
  }
  const findings = explain(drivers);
  if (call.json) {
    yield jsonLine({
      findings: findings.map(({ code, severity, text, advice }) => ({ code, severity, text, advice })),
    });
    return;
  }
  const result = findings.length === 0 ? 'no problems found' : countText(findings.length, 'finding');
  const summary = `Watched ${countText(flowsOf(drivers).length, 'stream')} for ${WATCH_MS / 1000} s: ${result}.`;
  yield textOf([summary, ...findings.flatMap(linesOf)].map(printable));
}

function linesOf({ severity, text, advice }: Finding): string[] {
  return ['', `${severity}: ${text}`, `  ${advice}`];
}
