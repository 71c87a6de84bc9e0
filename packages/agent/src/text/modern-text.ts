// SPDX-License-Identifier: Apache-2.0
/**
 * Formats log lines as Java Aeron does from 1.53 on: `[12.345678900] DRIVER: RESEND sessionId=7 …
 * channel="aeron:udp?…"`. Unlike Java Aeron, escapes quotes in strings.
 *
 * @source aeron-client/PrintLoggerEventCallback
 */

import { hexDump, printable } from '@aeron/core/internal';
import type { LogEvent, LogValue } from '../decode/log-event.ts';
import { commandText } from './command-text.ts';
import { frameText } from './frame-text.ts';
import type { LineFormat } from './line-format.ts';
import { modernAddress, quoteString, timestamp } from './plain-text.ts';
import { sbeText } from './sbe-text.ts';

export class ModernText implements LineFormat {
  readonly #shouldShowContent: boolean;

  /** @param isContentShown whether to include hex dumps of payloads, keys and labels. */
  constructor(isContentShown: boolean) {
    this.#shouldShowContent = isContentShown;
  }

  /** Formats an event. */
  line(event: LogEvent): string {
    const fields = event.fields.map(({ name, value }) => ` ${name}=${this.#valueText(event, value)}`);
    const suffix = event.isTruncated ? ' (truncated)' : '';
    return `${timestamp(event.timeNs)} ${event.context}: ${event.name}${fields.join('')}${suffix}`;
  }

  started(timeNs: number, dateTime: string): string {
    return `${timestamp(timeNs)} log started ${dateTime}`;
  }

  dropped(timeNs: number, count: number, total: number): string {
    return `${timestamp(timeNs)} log dropped events: count=${count} total=${total}`;
  }

  #valueText(event: LogEvent, value: LogValue): string {
    switch (value.kind) {
      case 'text':
        return quoteString(String(value.value));
      case 'enum':
        return printable(String(value.value));
      case 'address':
        return value.value === null ? '"null"' : modernAddress(value.value);
      case 'frame':
        return frameText(value.value, this.#shouldShowContent);
      case 'command':
        return commandText(event.name, value.value, this.#shouldShowContent);
      case 'sbe':
        return sbeText(value.value);
      case 'bytes':
        return this.#shouldShowContent ? `\n${hexDump(value.value)}\n` : `${value.value.length} bytes`;
      default:
        return String(value.value);
    }
  }
}
