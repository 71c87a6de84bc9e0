// SPDX-License-Identifier: Apache-2.0
/** Reads and writes the entries of a name resolution (RES) frame, with which drivers exchange their names. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { ResolutionEntryIpv4Flyweight } from './generated/resolution-entry-ipv4.ts';
import { ResolutionEntryIpv6Flyweight } from './generated/resolution-entry-ipv6.ts';
import { IPV4_ADDRESS_LENGTH, IPV6_ADDRESS_LENGTH } from './ip-address.ts';

/** The values of `resolutionType` in resolution entries, and of `addressType` in publication errors. */
export const AddressType = { IPV4: 1, IPV6: 2 } as const;

/** Maximum length of a name in bytes. */
const RESOLUTION_MAX_NAME_LENGTH = 512;

/** The name of a driver and its address. */
export interface ResolutionEntry {
  /** Whether the entry describes the sender of the frame. */
  readonly isSelf: boolean;
  readonly udpPort: number;
  /** The time since the last message from the driver that this entry describes, in ms. */
  readonly ageInMs: number;
  /** The IP address: 4 bytes for IPv4, 16 bytes for IPv6. */
  readonly address: Uint8Array;
  readonly hostName: string;
}

/** A decoded entry, with the number of bytes that it occupies in the frame. */
export interface DecodedResolutionEntry extends ResolutionEntry {
  readonly length: number;
}

type EntryFlyweight = ResolutionEntryIpv4Flyweight | ResolutionEntryIpv6Flyweight;

/** Returns the length of an entry in bytes, including alignment padding. */
export function resolutionEntryLength(addressLength: number, nameLength: number): number {
  const isIpv4 = addressLength === IPV4_ADDRESS_LENGTH;
  return (isIpv4 ? ResolutionEntryIpv4Flyweight : ResolutionEntryIpv6Flyweight).computeLength(nameLength);
}

/**
 * Reads the entry at `offset`.
 *
 * @param length from `offset` to the end of the frame, in bytes.
 * @returns undefined if the entry is malformed. Then the rest of the frame can't be read.
 * @source aeron-client/ResolutionEntryFlyweight
 */
export function readResolutionEntry(
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): DecodedResolutionEntry | undefined {
  if (length < 1 || offset + length > buffer.capacity) {
    return undefined;
  }
  const entry = resolutionEntryFlyweight(buffer.getInt8(offset))?.wrap(buffer, offset);
  if (entry === undefined || entry.validate(length) !== undefined) {
    return undefined;
  }
  const nameLength = entry.hostNameLength;
  if (nameLength < 1 || nameLength > RESOLUTION_MAX_NAME_LENGTH) {
    return undefined;
  }
  return {
    isSelf: entry.selfFlag,
    udpPort: entry.udpPort,
    ageInMs: entry.ageInMs,
    address: entry.address.slice(),
    hostName: entry.hostName,
    length: entry.encodedLength,
  };
}

/**
 * Writes an entry at `offset`.
 *
 * @returns the entry's length in bytes, including alignment padding.
 * @throws RangeError when the length of the address or the name is invalid.
 */
export function writeResolutionEntry(buffer: AtomicBuffer, offset: number, entry: ResolutionEntry): number {
  const { address, hostName } = entry;
  if (address.length !== IPV4_ADDRESS_LENGTH && address.length !== IPV6_ADDRESS_LENGTH) {
    throw new RangeError(`invalid address length: length=${address.length} expected=4 or 16`);
  }
  if (hostName.length < 1 || hostName.length > RESOLUTION_MAX_NAME_LENGTH) {
    throw new RangeError(`invalid name length: length=${hostName.length} max=${RESOLUTION_MAX_NAME_LENGTH}`);
  }
  const type = address.length === IPV4_ADDRESS_LENGTH ? AddressType.IPV4 : AddressType.IPV6;
  const length = resolutionEntryLength(address.length, hostName.length);
  buffer.setMemory(offset, length, 0);
  const flyweight = newFlyweight(type).wrap(buffer, offset);
  flyweight.resolutionType = type;
  flyweight.selfFlag = entry.isSelf;
  flyweight.udpPort = entry.udpPort;
  flyweight.ageInMs = entry.ageInMs;
  flyweight.address = address;
  flyweight.hostName = hostName;
  return length;
}

export function resolutionEntryFlyweight(type: number): EntryFlyweight | undefined {
  return type === AddressType.IPV4 || type === AddressType.IPV6 ? newFlyweight(type) : undefined;
}

function newFlyweight(type: number): EntryFlyweight {
  return type === AddressType.IPV4 ? new ResolutionEntryIpv4Flyweight() : new ResolutionEntryIpv6Flyweight();
}
