// SPDX-License-Identifier: Apache-2.0
/** The counters of transport security. Only a driver with keys has them. The reference has no such counters. */
import type { CountersReader } from '@aeron/core/internal';

export const SECURITY_COUNTER_TYPE_ID = 10_020;

export const SECURITY_COUNTERS = {
  trustedKeys: {
    label: 'Security: trusted keys',
    doc: 'Keys that the driver trusts now, with its own. The label ends with the AEAD implementation in use: `fast` or `portable`.',
  },
  handshakes: { label: 'Security: handshakes', doc: 'Completed handshakes, also those that renew a session.' },
  plain: { label: 'Security: plain datagrams', doc: 'Dropped: datagrams without security on a secure channel.' },
  forged: { label: 'Security: forged datagrams', doc: 'Dropped: datagrams that are cut, malformed or not authentic.' },
  replayed: { label: 'Security: replayed datagrams', doc: 'Dropped: duplicates, and reflected handshakes.' },
  sessionless: {
    label: 'Security: datagrams without session',
    doc: 'Dropped: datagrams for a session or handshake that the socket does not have. Some follow each restart.',
  },
  otherKey: {
    label: 'Security: handshakes for other keys',
    doc: 'Dropped: handshakes for another driver. Some are normal, because a peer tries the keys that it trusts.',
  },
  refused: {
    label: 'Security: refused handshakes',
    doc: 'Dropped: handshakes from a key that may not use the channel. The error log has the reason.',
  },
  throttled: {
    label: 'Security: throttled handshakes',
    doc: 'Handshakes that were dropped, or answered with a cookie, because too many have arrived.',
  },
} as const;

export function hasTransportSecurity(counters: CountersReader): boolean {
  for (let id = counters.nextAllocated(0); id >= 0; id = counters.nextAllocated(id + 1)) {
    if (counters.getCounterTypeId(id) === SECURITY_COUNTER_TYPE_ID) {
      return true;
    }
  }
  return false;
}
