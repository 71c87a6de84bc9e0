// SPDX-License-Identifier: Apache-2.0
/**
 * Logs the events of a component. Each thread has its own event source. Check `isOn` before logging, so that a disabled
 * event costs nothing. An enabled event is encoded and copied into the ring buffer. If the ring buffer is full, the
 * event is dropped and counted. Logging never waits, and by default it never throws.
 *
 *     if (events.isOn.NAK_SENT) {
 *       events.log('NAK_SENT', { … });
 *     }
 *
 * @source aeron-client/EventConfiguration, aeron-driver/DriverEventLogger
 */
import type { AtomicBuffer, Clock } from '@aeron/core/internal';
import { FrameType } from '../protocol/frame-type.ts';
import { DATA_HEADER_BLOCK_LENGTH, FRAME_HEADER_TYPE_OFFSET } from '../protocol/generated/index.ts';
import { CborWriter } from './cbor-writer.ts';
import { type CompiledEvent, compileEvent } from './compiled-event.ts';
import { EventFlag, type EventMemory, hasEvent } from './event-memory.ts';
import type { EventRows, EventTable, EventValues } from './event-table.ts';
import { redactCredentials, redactFrameSecrets } from './secrets.ts';

type EventFlags<R> = { readonly [K in keyof R]: boolean };

/** The location of an encoded message in a buffer. */
interface MessageRange {
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
}

const MIN_FRAME_LENGTH = 8;
const NO_VALUES = {};

/** Logs the events of a component. Each thread has its own event source. */
export class EventSource<R extends EventRows> {
  /** Whether an event is enabled. Check this before logging. */
  readonly isOn: EventFlags<R>;
  readonly #table: EventTable<R>;
  readonly #memory: EventMemory | undefined;
  readonly #clock: Pick<Clock, 'nanoTime'> | undefined;
  readonly #enabledByName: Record<string, boolean>;
  readonly #compiledEvents = new Map<string, CompiledEvent>();
  #writer: CborWriter | undefined = undefined;
  #generation = -1;
  #flags = 0;

  /**
   * Don't call this directly; use `openEvents` or `createEventSource`.
   * @param memory if undefined, all events stay disabled.
   */
  constructor(table: EventTable<R>, memory?: EventMemory, clock?: Pick<Clock, 'nanoTime'>) {
    this.#table = table;
    this.#memory = memory;
    this.#clock = clock;
    // Create the object in one step. Adding computed properties one by one would put the object into V8's dictionary
    // mode, which is ten times slower to read.
    this.#enabledByName = Object.fromEntries(Object.keys(table.rows).map((name) => [name, false]));
    this.isOn = this.#enabledByName as EventFlags<R>;
    this.refresh();
  }

  /** Whether any event is enabled. */
  get isAnyOn(): boolean {
    return Object.values(this.#enabledByName).includes(true);
  }

  /** Updates `isOn`. Call this once per duty cycle. */
  refresh(): void {
    const memory = this.#memory;
    if (memory !== undefined && memory.generation !== this.#generation) {
      this.#update(memory);
    }
  }

  /** Logs an event, or drops and counts it if the ring buffer is full. Throws only with the option THROW_EXCEPTIONS. */
  log<K extends keyof R & string>(name: K, values: EventValues<R[K]>): void {
    this.#write(name, values as Readonly<Record<string, unknown>>, undefined);
  }

  /** Logs an event whose only field is an encoded message, which is copied from `buffer`. */
  logMessage(name: keyof R & string, buffer: AtomicBuffer, offset: number, length: number): void {
    this.#write(name, NO_VALUES, { buffer, offset, length });
  }

  /** Logs a datagram. For a data frame, only the header is logged, unless the option RENDER_DATA is set. */
  logFrame(
    name: keyof R & string,
    dstAddress: string,
    dstPort: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const shouldLogPayload = (this.#flags & EventFlag.RENDER_DATA) !== 0 || !isDataFrame(buffer, offset, length);
    const loggedLength = shouldLogPayload ? length : Math.min(length, DATA_HEADER_BLOCK_LENGTH);
    this.#write(name, { dstAddress, dstPort }, { buffer, offset, length: loggedLength });
  }

  #update(memory: EventMemory): void {
    this.#generation = memory.generation;
    this.#flags = memory.flags;
    const mask = memory.enabled(this.#table.typeCode);
    for (const [name, { id }] of Object.entries(this.#table.rows)) {
      this.#enabledByName[name] = hasEvent(mask, id);
    }
  }

  #write(name: string, values: Readonly<Record<string, unknown>>, message: MessageRange | undefined): void {
    const memory = this.#memory;
    if (memory === undefined) {
      return;
    }
    try {
      this.#encode(memory, this.#eventOf(name), values, message);
    } catch (error) {
      memory.countFailed();
      if ((this.#flags & EventFlag.THROW_EXCEPTIONS) !== 0) {
        throw error;
      }
    }
  }

  #encode(
    memory: EventMemory,
    event: CompiledEvent,
    values: Readonly<Record<string, unknown>>,
    message: MessageRange | undefined,
  ): void {
    this.#writer ??= new CborWriter();
    const cbor = this.#writer;
    cbor.messageLength = 0;
    cbor.begin(event, this.#clock?.nanoTime() ?? 0);
    for (const field of event.fields) {
      const { name, kind } = field;
      if (message !== undefined && (kind === 'frame' || kind === 'command' || kind === 'sbe')) {
        cbor.message(field, message.buffer, message.offset, message.length);
      } else {
        cbor.field(field, values[name]);
      }
    }
    const length = cbor.end();
    if (cbor.messageLength > 0) {
      redactSecrets(event, cbor.buffer, cbor.messageOffset, cbor.messageLength);
    }
    if (!memory.ring.write(event.typeId, cbor.buffer, 0, length)) {
      memory.countDropped();
    }
  }

  #eventOf(name: string): CompiledEvent {
    let event = this.#compiledEvents.get(name);
    if (event === undefined) {
      const row = this.#table.rows[name];
      if (row === undefined) {
        throw new RangeError(`unknown event: context=${this.#table.context} event=${name}`);
      }
      event = compileEvent(this.#table, name, row);
      this.#compiledEvents.set(name, event);
    }
    return event;
  }
}

function isDataFrame(buffer: AtomicBuffer, offset: number, length: number): boolean {
  if (length < MIN_FRAME_LENGTH) {
    return false;
  }
  const type = buffer.getUint16(offset + FRAME_HEADER_TYPE_OFFSET);
  return type === FrameType.DATA || type === FrameType.PAD;
}

function redactSecrets(event: CompiledEvent, buffer: AtomicBuffer, offset: number, length: number): void {
  for (const { kind } of event.fields) {
    if (kind === 'frame') {
      redactFrameSecrets(buffer, offset, length);
    } else if (kind === 'sbe') {
      redactCredentials(buffer, offset, length);
    }
  }
}
