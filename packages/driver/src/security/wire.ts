// SPDX-License-Identifier: Apache-2.0
/**
 * The datagrams of transport security. Numbers are little-endian. ADR 120 explains the design.
 *
 *     header       0 index (4)   4 mark   5 kind   6 version minus 1 (2)
 *     initiation   header with the sender's index    Noise message 1 (128)   mac1 (16)   mac2 (16)
 *     response     header with the receiver's index  Noise message 2 (56)    mac1 (16)
 *     cookie       header with the receiver's index  salt (16)               encrypted cookie (32)
 *     data         header with the receiver's index  counter (8)             encrypted datagram   tag (16)
 *
 * The mark is where an Aeron frame has its version. So no driver without keys mistakes these datagrams for frames.
 */
import { parseIpAddress } from '@aeron/codecs/internal';
import { AEAD_TAG_LENGTH } from '@aeron/core/internal';

const MARK = 0xae;
export const Kind = { INITIATION: 1, RESPONSE: 2, COOKIE: 3, DATA: 4 } as const;

export const MARK_OFFSET = 4;
export const HEADER_LENGTH = 8;
export const COUNTER_OFFSET = 8;
export const DATA_OFFSET = 16;
/** Bytes that encryption adds to a datagram. */
export const SECURITY_OVERHEAD = DATA_OFFSET + AEAD_TAG_LENGTH;

export const MAC_LENGTH = 16;
export const INITIATION_MAC1_OFFSET = HEADER_LENGTH + 128;
export const INITIATION_MAC2_OFFSET = INITIATION_MAC1_OFFSET + MAC_LENGTH;
export const INITIATION_LENGTH = INITIATION_MAC2_OFFSET + MAC_LENGTH;
export const RESPONSE_MAC1_OFFSET = HEADER_LENGTH + 56;
export const RESPONSE_LENGTH = RESPONSE_MAC1_OFFSET + MAC_LENGTH;
export const COOKIE_SALT_LENGTH = 16;
export const COOKIE_REPLY_LENGTH = HEADER_LENGTH + COOKIE_SALT_LENGTH + MAC_LENGTH + AEAD_TAG_LENGTH;

/** The encrypted payload of an initiation. */
export interface InitiationPayload {
  /** Microseconds since the Unix epoch. It identifies the initiation. */
  readonly timestamp: number;
  /** The responder's index for the session that the new session replaces, or 0 if there is none. */
  readonly previousIndex: number;
  /** Whether the initiator's socket sends on behalf of clients, which may have chosen the data and its destination. */
  readonly sendsForClients: boolean;
  /** The host to which the initiator sent the initiation, in the format of `canonicalHost`. */
  readonly targetHost: string;
  readonly targetPort: number;
}

/** The encrypted payload of a response. */
export interface ResponsePayload {
  readonly index: number;
  readonly sendsForClients: boolean;
}

/**
 * Encodes an initiation payload. The fields, each with its offset and its length in bytes, are: timestamp (0, 8),
 * previous index (8, 4), `sendsForClients` (12, 1), a zero byte (13, 1), port (14, 2), address (16, 16).
 */
export function encodeInitiationPayload(payload: InitiationPayload): Uint8Array {
  const bytes = new Uint8Array(32);
  const view = toDataView(bytes);
  view.setBigUint64(0, BigInt(payload.timestamp), true);
  view.setInt32(8, payload.previousIndex, true);
  view.setUint8(12, Number(payload.sendsForClients));
  view.setUint16(14, payload.targetPort, true);
  bytes.set(payload.targetHost.match(/../g)?.map((digits) => Number.parseInt(digits, 16)) ?? [], 16);
  return bytes;
}

export function decodeInitiationPayload(bytes: Uint8Array): InitiationPayload {
  const view = toDataView(bytes);
  return {
    timestamp: Number(view.getBigUint64(0, true)),
    previousIndex: view.getInt32(8, true),
    sendsForClients: view.getUint8(12) !== 0,
    targetPort: view.getUint16(14, true),
    targetHost: bytes.subarray(16).toHex(),
  };
}

/** Encodes a response payload: index (offset 0, 4 bytes), `sendsForClients` (offset 4, 1 byte), and 3 zero bytes. */
export function encodeResponsePayload({ index, sendsForClients }: ResponsePayload): Uint8Array {
  const bytes = new Uint8Array(8);
  putInt32(bytes, 0, index);
  bytes[4] = Number(sendsForClients);
  return bytes;
}

export function decodeResponsePayload(bytes: Uint8Array): ResponsePayload {
  return { index: getInt32(bytes, 0), sendsForClients: bytes[4] !== 0 };
}

export function header(kind: number, index: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_LENGTH);
  putHeader(bytes, 0, kind, index);
  return bytes;
}

export function putHeader(bytes: Uint8Array, offset: number, kind: number, index: number): void {
  putInt32(bytes, offset, index);
  putInt32(bytes, offset + MARK_OFFSET, MARK | (kind << 8));
}

/** Returns the `Kind` of a datagram, or 0 if it has no valid header. */
export function datagramKindOf(bytes: Uint8Array, offset: number, length: number): number {
  const word = length < HEADER_LENGTH ? 0 : getInt32(bytes, offset + MARK_OFFSET);
  return (word & ~0xff00) === MARK ? word >> 8 : 0;
}

/** @returns the protocol version if the datagram is an initiation of any version, and otherwise 0. */
export function versionOfInitiation(bytes: Uint8Array, offset: number, length: number): number {
  const word = length < HEADER_LENGTH ? 0 : getInt32(bytes, offset + MARK_OFFSET);
  return (word & 0xffff) === (MARK | (Kind.INITIATION << 8)) ? 1 + (word >>> 16) : 0;
}

/** A driver without security keys uses this check to explain why a datagram is unreadable. */
export function isInitiation(bytes: Uint8Array, offset: number, length: number): boolean {
  return length === INITIATION_LENGTH && datagramKindOf(bytes, offset, length) === Kind.INITIATION;
}

export function getInt32(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
  return low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
}

export function putInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}

/** The prefix that `canonicalHost` gives to every IPv4 address. */
export const IPV4_MAPPED_PREFIX = '00000000000000000000ffff';
/** Matches the wildcard addresses 0.0.0.0 and `::`, in the format of `canonicalHost`. */
export const WILDCARD_HOST_PATTERN = new RegExp(`^(${IPV4_MAPPED_PREFIX})?0+$`);
/** Matches the loopback addresses (see `isLoopback`), in the format of `canonicalHost`. */
export const LOOPBACK_HOST_PATTERN = new RegExp(`^(${IPV4_MAPPED_PREFIX}7f|0+1$)`);

/** Normalises an IP address to the 32 hexadecimal digits of its IPv6 form, without the scope. */
export function canonicalHost(address: string): string {
  const digits = (parseIpAddress(address) ?? new Uint8Array(16)).toHex();
  return digits.length === 8 ? IPV4_MAPPED_PREFIX + digits : digits;
}

/** Formats a result of `canonicalHost` for display. */
export function formatHost(host: string): string {
  return host.startsWith(IPV4_MAPPED_PREFIX)
    ? (host.slice(-8).match(/../g) ?? []).map((digits) => Number.parseInt(digits, 16)).join('.')
    : (host.match(/..../g) ?? []).map((digits) => Number.parseInt(digits, 16).toString(16)).join(':');
}

export function encodeString(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
