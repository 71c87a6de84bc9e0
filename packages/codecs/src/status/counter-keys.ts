// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the driver's counter keys, and validates them as another process writes them. An invalid key gives undefined.
 */
import { type AtomicBuffer, MAX_COUNTER_KEY_LENGTH } from '@aeron/core/internal';
import type { StreamIdentity } from './counter-identity.ts';
import { ChannelCounterKeyFlyweight } from './generated/channel-counter-key.ts';
import { HeartbeatTimestampKeyFlyweight } from './generated/heartbeat-timestamp-key.ts';
import { LocalSocketAddressKeyFlyweight } from './generated/local-socket-address-key.ts';
import { StreamCounterKeyFlyweight } from './generated/stream-counter-key.ts';
import { SystemCounterKeyFlyweight } from './generated/system-counter-key.ts';

/** Key of a local socket address counter. */
export interface LocalSocketAddressKey {
  readonly channelStatusId: number;
  /** `ip:port` or `[ip6]:port`. Empty until the socket is bound. */
  readonly localSocketAddress: string;
}

/** The stream that a counter belongs to. The channel may be truncated. @param key the 112 bytes of a key. */
export function readStreamCounterKey(key: AtomicBuffer): StreamIdentity | undefined {
  const fields = new StreamCounterKeyFlyweight().wrap(key, 0);
  if (fields.validate(MAX_COUNTER_KEY_LENGTH) !== undefined) {
    return undefined;
  }
  const { registrationId, sessionId, streamId, channel } = fields;
  return { registrationId, sessionId, streamId, channel };
}

/** The channel of a counter, which may be truncated. @param key the 112 bytes of a key. */
export function readChannelCounterKey(key: AtomicBuffer): string | undefined {
  const fields = new ChannelCounterKeyFlyweight().wrap(key, 0);
  return fields.validate(MAX_COUNTER_KEY_LENGTH) === undefined ? fields.channel : undefined;
}

/** The local address of a channel. @param key the 112 bytes of a key. */
export function readLocalSocketAddressKey(key: AtomicBuffer): LocalSocketAddressKey | undefined {
  const fields = new LocalSocketAddressKeyFlyweight().wrap(key, 0);
  if (fields.validate(MAX_COUNTER_KEY_LENGTH) !== undefined) {
    return undefined;
  }
  const { channelStatusId, localSocketAddress } = fields;
  return { channelStatusId, localSocketAddress };
}

/** The client id of a heartbeat counter. @param key the 112 bytes of a key. */
export function readHeartbeatKey(key: AtomicBuffer): number {
  return new HeartbeatTimestampKeyFlyweight().wrap(key, 0).clientId;
}

/** The id of a system counter. @param key the 112 bytes of a key. */
export function readSystemCounterKey(key: AtomicBuffer): number {
  return new SystemCounterKeyFlyweight().wrap(key, 0).systemCounterId;
}
