// SPDX-License-Identifier: Apache-2.0
/** Writes messages of the cluster's protocol, and sends them without waiting. */

import { ADMIN_ACTION, type Publication } from '@aeron/client';
import { channelsWithAeronUnits } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import type { SbeMessageOf } from '@aeron/codecs/sbe';
import { AtomicBuffer } from '@aeron/core';

type ClusterMessages = typeof CLUSTER_SCHEMA.messages;

export type ClusterMessageName = keyof ClusterMessages;

export type ClusterMessageFields<Name extends ClusterMessageName> = Parameters<
  SbeMessageOf<ClusterMessages, Name>['set']
>[0];

/** An upper bound on the length of any message, excluding its repeating groups and variable-length fields. */
const MAX_FIXED_PART_LENGTH = 256;
/** The bytes reserved for each element of a repeating group. */
const MAX_GROUP_ELEMENT_LENGTH = 64;
const INITIAL_LENGTH = 2048;
/** The number of attempts for an offer. An offer fails once when the publication rotates to its next term. */
const MAX_OFFER_ATTEMPTS = 3;

export class MessageWriter {
  #buffer = AtomicBuffer.allocate(INITIAL_LENGTH);
  readonly #trailer: AtomicBuffer | undefined;

  /** @param trailer bytes to append to each message. */
  constructor(trailer?: AtomicBuffer) {
    this.#trailer = trailer;
  }

  /** The buffer that holds the last encoded message. */
  get buffer(): AtomicBuffer {
    return this.#buffer;
  }

  /** @returns the length of the message in `buffer`. */
  encode<Name extends ClusterMessageName>(name: Name, fields: ClusterMessageFields<Name>): number {
    const wireFields = 'responseChannel' in fields || 'logChannel' in fields ? channelsWithAeronUnits(fields) : fields;
    const capacity = MAX_FIXED_PART_LENGTH + variableLength(wireFields);
    if (capacity > this.#buffer.capacity) {
      this.#buffer = AtomicBuffer.allocate(capacity);
    }
    const message = new CLUSTER_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(this.#buffer, 0);
    message.set(wireFields as never);
    const { encodedLength } = message;
    if (this.#trailer === undefined) {
      return encodedLength;
    }
    this.#buffer.putBytes(encodedLength, this.#trailer, 0, this.#trailer.capacity);
    return encodedLength + this.#trailer.capacity;
  }

  /** @returns whether the message was sent. */
  send<Name extends ClusterMessageName>(
    publication: Publication | undefined,
    name: Name,
    fields: ClusterMessageFields<Name>,
  ): boolean {
    if (publication === undefined || !publication.isConnected) {
      return false;
    }
    const length = this.encode(name, fields);
    for (let attempt = 0; attempt < MAX_OFFER_ATTEMPTS; attempt++) {
      const result = publication.offer(this.#buffer, 0, length);
      if (result !== ADMIN_ACTION) {
        return result > 0;
      }
    }
    return false;
  }
}

function variableLength(fields: object): number {
  let length = 0;
  for (const name in fields) {
    const value: unknown = fields[name as keyof object];
    if (typeof value === 'string' || value instanceof Uint8Array) {
      length += value.length;
    } else if (Array.isArray(value)) {
      length += value.reduce(
        (sum: number, element: object) => sum + MAX_GROUP_ELEMENT_LENGTH + variableLength(element),
        0,
      );
    }
  }
  return length;
}
