// SPDX-License-Identifier: Apache-2.0
/** Interface of the consumers of events. */
import type { LogEvent } from '../decode/log-event.ts';

/** Consumes events in the reader thread. If a writer throws, the error is reported, and reading continues. */
export interface EventWriter {
  /** Called for each event, in the order of logging. The writer may keep the event. */
  onEvent(event: LogEvent): void;
  /**
   * Called when events were lost because the ring buffer was full.
   *
   * @param count the number of events lost since the last call.
   * @param total the number of events lost since the start.
   */
  onDropped?(count: number, total: number): void;
  /** Called after each batch of events. */
  flush?(): void;
  /** Called after the last event. */
  close?(): void;
}
