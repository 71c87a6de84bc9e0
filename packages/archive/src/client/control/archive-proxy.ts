// SPDX-License-Identifier: Apache-2.0
/** Both directions of a control session: the requests to an archive, and the messages from it. */

import type { ExclusivePublication, Subscription } from '@aeron/client';
import { ControlledAction, ControlledFragmentAssembler } from '@aeron/client/low-level';
import { channelsWithAeronUnits, checkFields } from '@aeron/codecs/internal';
import { ARCHIVE_FIELD_TYPES, ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { type SbeHandlers, type SbeMessageOf, SbeRouter } from '@aeron/codecs/sbe';
import {
  type ArgumentKind,
  AtomicBuffer,
  checkArgument,
  checkOptions,
  Expect,
  ExpectObject,
} from '@aeron/core/internal';

// The request side of the control protocol. @source aeron-archive/ArchiveProxy

type ArchiveMessages = typeof ARCHIVE_SCHEMA.messages;

/** Name of a message that a client sends. */
export type ArchiveRequestName = Extract<
  keyof ArchiveMessages,
  `${string}Request` | `${string}Request2` | 'ChallengeResponse'
>;

type AllFields<Name extends ArchiveRequestName> = Parameters<SbeMessageOf<ArchiveMessages, Name>['set']>[0];

/** The fields of a request that the caller must set. */
export type ArchiveRequestFields<Name extends ArchiveRequestName> = Omit<AllFields<Name>, 'controlSessionId'>;

/** This many bytes are enough for any request, apart from its variable-length fields. */
const MAX_FIXED_FIELDS_LENGTH = 256;
const INITIAL_BUFFER_LENGTH = 1024;
const REQUEST_NAME_TYPE: ArgumentKind = {
  expected: 'the name of an archive request, such as "ListRecordingRequest"',
  accepts: (name) => typeof name === 'string' && Object.hasOwn(ARCHIVE_FIELD_TYPES, name),
};
const HANDLER_TYPES = Object.fromEntries(Object.keys(ARCHIVE_SCHEMA.messages).map((name) => [name, Expect.function]));

/** Sends requests to an archive. */
export class ArchiveProxy {
  readonly publication: ExclusivePublication;
  /** The session that requests belong to; -1 until the archive has opened one. */
  controlSessionId = -1;
  #buffer = AtomicBuffer.allocate(INITIAL_BUFFER_LENGTH);

  constructor(publication: ExclusivePublication) {
    this.publication = publication;
  }

  /**
   * Offers a request once.
   *
   * @returns the stream position after the request, or the negative code of `Publication.offer`.
   * @throws AeronError INVALID_ARGUMENT for a field that the request can't hold.
   */
  offer<Name extends ArchiveRequestName>(name: Name, fields: ArchiveRequestFields<Name>): number {
    checkRequest(name, fields);
    const wireFields = channelsWithAeronUnits(fields);
    const requiredLength = MAX_FIXED_FIELDS_LENGTH + variableFieldsLength(wireFields);
    if (requiredLength > this.#buffer.capacity) {
      this.#buffer = AtomicBuffer.allocate(requiredLength);
    }
    const message = new ARCHIVE_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(this.#buffer, 0);
    message.set({ ...wireFields, controlSessionId: this.controlSessionId } as never);
    return this.publication.offer(this.#buffer, 0, message.encodedLength);
  }
}

/** Validates all fields except `internalFieldNames`, which the client sets. @throws AeronError INVALID_ARGUMENT. */
function checkRequest(name: ArchiveRequestName, fields: object, internalFieldNames = ['controlSessionId']): void {
  checkArgument('name', name, REQUEST_NAME_TYPE);
  checkFields(ARCHIVE_FIELD_TYPES[name], fields, internalFieldNames);
}

/** Like `checkRequest`, for a request that has no correlation id yet. */
export function checkNewRequest(name: ArchiveRequestName, fields: object): void {
  checkRequest(name, fields, ['controlSessionId', 'correlationId']);
}

function variableFieldsLength(fields: object): number {
  let length = 0;
  for (const value of Object.values(fields)) {
    length += typeof value === 'string' || value instanceof Uint8Array ? value.length : 0;
  }
  return length;
}

// Reads and reassembles an archive's messages, and passes each one to the handler for its message type. This code is
// used for both control responses and recording events.
//
// @source aeron-archive/ControlResponseAdapter, aeron-archive/RecordingSignalAdapter

const FRAGMENT_LIMIT = 10;

/** One handler per message type. If a handler returns `ControlledAction.BREAK`, the poll ends. */
export type ControlHandlers = SbeHandlers<typeof ARCHIVE_SCHEMA.messages, void, unknown>;

/** Reads messages of an archive from a subscription, and calls a handler for each. */
export class ControlStream {
  readonly subscription: Subscription;
  readonly #assembler: ControlledFragmentAssembler;
  readonly #fragmentLimit: number;

  constructor(subscription: Subscription, handlers: ControlHandlers, fragmentLimit = FRAGMENT_LIMIT) {
    checkArgument('subscription', subscription, ExpectObject.subscription);
    checkArgument('handlers', handlers, Expect.record);
    checkOptions<object>('handlers', handlers, HANDLER_TYPES);
    checkArgument('fragmentLimit', fragmentLimit, Expect.limit(1));
    const router = new SbeRouter<typeof ARCHIVE_SCHEMA.messages, void, unknown>(ARCHIVE_SCHEMA, handlers);
    this.subscription = subscription;
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length) => {
      const shouldStopPolling = router.route(buffer, offset, length, undefined) === ControlledAction.BREAK;
      return shouldStopPolling ? ControlledAction.BREAK : ControlledAction.CONTINUE;
    });
  }

  /** @returns the number of fragments read. */
  poll(): number {
    return this.subscription.controlledPoll(this.#assembler.onFragment, this.#fragmentLimit);
  }
}
