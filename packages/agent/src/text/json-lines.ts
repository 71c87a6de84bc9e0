// SPDX-License-Identifier: Apache-2.0
/** Formats events as JSON, one document per line, with wall-clock time. */

import { eventIdOf } from '@aeron/codecs/internal';
import { type Clock, NS_PER_MS } from '@aeron/core/internal';
import type { LogEvent, LogValue } from '../decode/log-event.ts';
import { commandFields } from './command-text.ts';
import { frameFields } from './frame-text.ts';
import type { LineFormat } from './line-format.ts';
import { modernAddress } from './plain-text.ts';
import { sbeFields } from './sbe-text.ts';

export class JsonLines implements LineFormat {
  readonly #wallClockOffsetMs: number;
  readonly #shouldShowContent: boolean;

  /**
   * @param clock provides the monotonic time of the events. The constructor reads its offset from the wall clock once.
   * @param isContentShown whether to include payloads, keys and labels.
   */
  constructor(clock: Clock, isContentShown: boolean) {
    this.#wallClockOffsetMs = clock.epochMs() - clock.nanoTime() / NS_PER_MS;
    this.#shouldShowContent = isContentShown;
  }

  /** Formats an event as a JSON document. */
  line(event: LogEvent): string {
    const fields = event.fields.map(({ name, value }) => [name, this.#valueOf(event, value)]);
    return this.#toJsonLine(event.timeNs, {
      component: event.context,
      event: event.name,
      id: eventIdOf(event.typeId),
      ...Object.fromEntries(fields),
      ...(event.isTruncated && { isTruncated: true }),
    });
  }

  started(timeNs: number, dateTime: string): string {
    return this.#toJsonLine(timeNs, { event: 'log started', dateTime });
  }

  dropped(timeNs: number, count: number, total: number): string {
    return this.#toJsonLine(timeNs, { event: 'log dropped events', count, total });
  }

  #toJsonLine(timeNs: number, content: object): string {
    const time = new Date(this.#wallClockOffsetMs + timeNs / NS_PER_MS).toISOString();
    return JSON.stringify({ time, timeNs, ...content }, (_, value) =>
      typeof value === 'bigint' ? String(value) : value instanceof Uint8Array ? this.#formatBytes(value) : value,
    );
  }

  #valueOf(event: LogEvent, { kind, value }: LogValue): unknown {
    switch (kind) {
      case 'address':
        return value === null ? null : modernAddress(value);
      case 'frame':
        return { ...frameFields(value), ...(this.#shouldShowContent && { content: this.#formatBytes(value) }) };
      case 'command':
        return filterKeyAndLabel(commandFields(event.name, value) ?? {}, this.#shouldShowContent);
      case 'sbe':
        return sbeFields(value);
      case 'bytes':
        return this.#formatBytes(value);
      default:
        return value;
    }
  }

  #formatBytes(bytes: Uint8Array): unknown {
    return this.#shouldShowContent ? Buffer.from(bytes).toString('hex') : { length: bytes.length };
  }
}

function filterKeyAndLabel(fields: Readonly<Record<string, unknown>>, isContentShown: boolean): object {
  const { key, label, ...rest } = fields;
  return isContentShown ? fields : rest;
}
