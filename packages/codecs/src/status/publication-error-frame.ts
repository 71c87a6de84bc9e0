// SPDX-License-Identifier: Apache-2.0
/** The error that a receiver sent to a publication. */
import { type ErrorCodeName, errorCodeName } from '../command/error-code.ts';
import type { PublicationErrorFrameFlyweight } from '../command/generated/on-publication-error.ts';
import { formatIpAddress, IPV4_ADDRESS_LENGTH, IPV6_ADDRESS_LENGTH } from '../protocol/ip-address.ts';
import { AddressType } from '../protocol/resolution-entry.ts';

/** The source address of an error frame. */
export interface SourceAddress {
  readonly address: string;
  readonly port: number;
}

/**
 * An error that a receiver reported to a publication. The object is frozen, so an application may retain it.
 *
 * @source aeron-client/PublicationErrorFrame
 */
export interface PublicationErrorFrame {
  /** Registration id of the publication. */
  readonly registrationId: number;
  /** The registration id of the destination that sent the error; -1 unless the publication has manual destinations. */
  readonly destinationRegistrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly receiverId: bigint;
  /** The receiver's group tag, or -1 if it has none. */
  readonly groupTag: bigint;
  /** The numeric error code. */
  readonly errorCodeValue: number;
  readonly errorCode: ErrorCodeName;
  readonly errorMessage: string;
  /** The address that sent the error frame. Undefined for an unknown address type. */
  readonly sourceAddress: SourceAddress | undefined;
}

/** Converts a received message to a frozen object. @param message must already be validated. */
export function publicationErrorFrame(message: PublicationErrorFrameFlyweight): PublicationErrorFrame {
  return Object.freeze({
    registrationId: message.registrationId,
    destinationRegistrationId: message.destinationRegistrationId,
    sessionId: message.sessionId,
    streamId: message.streamId,
    receiverId: message.receiverId,
    groupTag: message.groupTag,
    errorCodeValue: message.errorCode,
    errorCode: errorCodeName(message.errorCode),
    errorMessage: message.message,
    sourceAddress: sourceAddress(message),
  });
}

/** Writes the source address of an error frame. @param address 4 or 16 bytes. */
export function putSourceAddress(message: PublicationErrorFrameFlyweight, address: Uint8Array, port: number): void {
  if (address.length !== IPV4_ADDRESS_LENGTH && address.length !== IPV6_ADDRESS_LENGTH) {
    throw new RangeError(`invalid address length: length=${address.length} expected=4 or 16`);
  }
  message.addressType = address.length === IPV4_ADDRESS_LENGTH ? AddressType.IPV4 : AddressType.IPV6;
  message.sourcePort = port;
  message.sourceAddress = address;
}

function sourceAddress(message: PublicationErrorFrameFlyweight): SourceAddress | undefined {
  const { addressType, sourcePort: port, sourceAddress: bytes } = message;
  switch (addressType) {
    case AddressType.IPV4:
      return Object.freeze({ address: formatIpAddress(bytes.subarray(0, IPV4_ADDRESS_LENGTH)), port });
    case AddressType.IPV6:
      return Object.freeze({ address: formatIpAddress(bytes), port });
    default:
      return undefined;
  }
}
