// SPDX-License-Identifier: Apache-2.0
/** What each cluster member was during the last hour. */
import type { DriverState } from '@aeron/driver/findings';
import { HOUR_MS, phaseOf, type Span } from '../snapshot/snapshot.ts';

const SPANS_MAX = 5000;
/** Samples are rare while nobody watches. A change between samples this far apart leaves a blank, because its time is unknown. */
const UNOBSERVED_MS = 10_000;

type OpenSpan = Span & { toMs: number };

export class Timeline {
  #spans: Span[] = [];
  #open = new Map<string, OpenSpan>();

  get spans(): readonly Span[] {
    return this.#spans;
  }

  add(timeMs: number, drivers: readonly DriverState[]): void {
    const open = new Map<string, OpenSpan>();
    for (const driver of drivers) {
      for (const member of driver.members) {
        const { clusterId, memberId, termId } = member;
        const key = `${driver.id} ${clusterId} ${memberId}`;
        const phase = phaseOf(driver, member);
        let span = this.#open.get(key);
        if (
          span !== undefined &&
          timeMs - span.toMs > UNOBSERVED_MS &&
          (span.phase !== phase || member.elections.rate > 0)
        ) {
          span = undefined;
        }
        if (span !== undefined && span.phase !== 'election' && phase !== 'election' && member.elections.rate > 0) {
          // A whole election has passed between two samples.
          this.#spans.push({ ...span, phase: 'election', fromMs: span.toMs, toMs: timeMs });
          span = undefined;
        }
        if (span !== undefined) {
          span.toMs = timeMs;
        }
        if (span?.phase !== phase || (phase !== 'election' && span.termId !== termId)) {
          span = { clusterId, memberId, termId, phase, fromMs: timeMs, toMs: timeMs };
          this.#spans.push(span);
        }
        open.set(key, span);
      }
    }
    this.#open = open;
    this.#spans = this.#spans.filter(({ toMs }) => timeMs - toMs <= HOUR_MS).slice(-SPANS_MAX);
  }
}
