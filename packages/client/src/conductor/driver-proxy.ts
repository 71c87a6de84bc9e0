// SPDX-License-Identifier: Apache-2.0
/**
 * Writes commands into the driver's ring buffer. A command is encoded in a separate buffer first, so a failed encoding
 * leaves nothing in the ring. The driver responds by broadcast: see driver-events-handler.ts.
 *
 * @source aeron-client/DriverProxy
 */
import {
  COMMAND_FIELD_TYPES,
  COMMANDS,
  type CommandName,
  channelsWithAeronUnits,
  checkFields,
  type Flyweight,
  type MessageLayout,
  NULL_VALUE,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer } from '@aeron/core';
import {
  type ManyToOneRingBuffer,
  namedWaitQueue,
  type WaitQueue,
  type WakeFile,
  withFields,
} from '@aeron/core/internal';

/** Bytes added to a command's buffer for length prefixes, alignment and optional fields. */
const OVERHEAD_BYTES = 64;
/** The command fields that this class fills in, so the caller does not pass them. */
const INTERNAL_FIELDS = ['clientId', 'correlationId', 'flags'];

type LayoutOf<Name extends CommandName> = Extract<(typeof COMMANDS)[number], { readonly name: Name }>['layout'];
type FlyweightOf<Name extends CommandName> = LayoutOf<Name> extends MessageLayout<infer F> ? F : never;

/**
 * The commands that a client sends, with their fields in wire order. The order matters, because a field of variable
 * length starts where the previous field ends.
 */
const COMMAND_FIELDS = {
  ADD_PUBLICATION: ['streamId', 'channel'],
  ADD_EXCLUSIVE_PUBLICATION: ['streamId', 'channel'],
  REMOVE_PUBLICATION: ['registrationId', 'revokeFlag'],
  ADD_SUBSCRIPTION: ['registrationCorrelationId', 'streamId', 'channel'],
  REMOVE_SUBSCRIPTION: ['registrationId'],
  ADD_DESTINATION: ['resourceRegistrationId', 'channel'],
  REMOVE_DESTINATION: ['resourceRegistrationId', 'channel'],
  REMOVE_DESTINATION_BY_ID: ['resourceRegistrationId', 'destinationRegistrationId'],
  ADD_RCV_DESTINATION: ['resourceRegistrationId', 'channel'],
  REMOVE_RCV_DESTINATION: ['resourceRegistrationId', 'channel'],
  ADD_COUNTER: ['typeId', 'key', 'label'],
  ADD_STATIC_COUNTER: ['registrationId', 'typeId', 'key', 'label'],
  REMOVE_COUNTER: ['registrationId'],
  REJECT_IMAGE: ['imageCorrelationId', 'position', 'reason'],
  GET_NEXT_AVAILABLE_SESSION_ID: ['streamId'],
  CLIENT_CLOSE: [],
} as const satisfies { readonly [Name in CommandName]?: readonly (keyof FlyweightOf<Name>)[] };

/** Name of a command that a client sends. */
export type ClientCommandName = keyof typeof COMMAND_FIELDS;

/** The fields of a command, without the ids that every command has. */
export type CommandFields<Name extends ClientCommandName> = Name extends unknown
  ? Readonly<Pick<FlyweightOf<Name>, (typeof COMMAND_FIELDS)[Name][number] & keyof FlyweightOf<Name>>>
  : never;

export class DriverProxy {
  readonly clientId: number;
  readonly #ring: ManyToOneRingBuffer;
  readonly #waitQueue: WaitQueue;

  constructor(ring: ManyToOneRingBuffer, clientId: number, wakeFile?: WakeFile) {
    this.#waitQueue = namedWaitQueue(wakeFile, 'conductor');
    this.#ring = ring;
    this.clientId = clientId;
  }

  /** Time of the driver's last heartbeat, epoch ms. 0 before the first one, -1 after the driver has shut down. */
  get driverHeartbeatMs(): number {
    return this.#ring.consumerHeartbeatTimeMs;
  }

  nextCorrelationId(): number {
    return this.#ring.nextCorrelationId();
  }

  /**
   * Sends a command.
   *
   * @returns the correlation id that the driver's response will carry.
   * @throws AeronError INVALID_ARGUMENT if a value does not fit its field; INSUFFICIENT_CAPACITY when the ring is full.
   */
  send<Name extends ClientCommandName>(name: Name, fields: CommandFields<Name>): number {
    const commandDefinition = COMMANDS.find((each) => each.name === name) as (typeof COMMANDS)[number];
    checkFields(
      COMMAND_FIELD_TYPES[commandDefinition.layout.name as keyof typeof COMMAND_FIELD_TYPES],
      fields,
      INTERNAL_FIELDS,
    );
    const values = channelsWithAeronUnits(fields) as Readonly<Record<string, unknown>>;
    const length = commandDefinition.layout.minLength + OVERHEAD_BYTES + variableFieldsLength(values);
    const command = new commandDefinition.layout.Flyweight().wrap(AtomicBuffer.allocate(length), 0);
    const correlationId = commandDefinition.reply === 'none' ? NULL_VALUE : this.#ring.nextCorrelationId();
    command.clientId = this.clientId;
    command.correlationId = correlationId;
    for (const field of COMMAND_FIELDS[name]) {
      (command as Flyweight as unknown as Record<string, unknown>)[field] = values[field];
    }
    this.#waitQueue.file?.markClientSignalling(this.clientId);
    if (!this.#ring.write(commandDefinition.id, command.buffer, 0, command.encodedLength)) {
      throw new AeronError(
        'INSUFFICIENT_CAPACITY',
        withFields`failed to write command, the driver's command buffer is full: command=${name}`,
      );
    }
    this.#waitQueue.signal();
    return correlationId;
  }
}

/** Returns the total length of a command's string and byte array fields. */
function variableFieldsLength(values: Readonly<Record<string, unknown>>): number {
  return Object.values(values).reduce<number>(
    (sum, value) => sum + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0),
    0,
  );
}
