// SPDX-License-Identifier: Apache-2.0
/**
 * Layout table for divergence detection. Java Aeron does not have these messages and skips them. See
 * docs/internals/recovery.md#divergence.
 */
import { boolean32, i32, i64, message } from '../../sbe-rows.ts';
import { cluster } from './common.layout.ts';

export const serviceDigest = message(
  cluster,
  1130,
  'ServiceDigest',
  {
    startPosition: i64.at(0).about('Position of the previous snapshot, where the hashed range starts.'),
    logPosition: i64.at(8).about('Position where the hashed range ends.'),
    memberId: i32.at(16).about('The sender.'),
    serviceId: i32.at(20),
    appVersion: i32.at(24),
    entryHash: i32.at(28),
    actionHash: i32.at(32).about('Hash of timers, messages to the log, and failed callbacks.'),
    responseHash: i32.at(36).about('Hash of messages to clients, and closed sessions.'),
    roleHash: i32.at(40).about('Hash of the entries that the member applied as leader.'),
    snapshotHash: i32.at(44),
    hasSnapshot: boolean32.at(48),
    usesRole: boolean32.at(52).about("Whether the service has read its member's role."),
    usesMemberId: boolean32.at(56),
    isRebuilding: boolean32
      .at(60)
      .about('Whether the sender diverged from the majority, and has not matched it since.'),
    isResponse: boolean32.at(64).about('Whether this is a response, which gets no further response.'),
  },
  {
    doc: "Hashes of a service's actions. The service sends them to its consensus module, which forwards them to the other members.",
  },
);

export const noServiceDigest = message(
  cluster,
  1131,
  'NoServiceDigest',
  { logPosition: i64.at(0), memberId: i32.at(8).about('The sender.'), serviceId: i32.at(12) },
  { doc: 'Response to a ServiceDigest: the member has no digest for this position, and never will.' },
);

export const releaseResponses = message(
  cluster,
  1132,
  'ReleaseResponses',
  { logPosition: i64.at(0), serviceId: i32.at(8) },
  { doc: "From the leader's module to a service: no majority disagrees with its actions up to this position." },
);

export const suspendResponses = message(
  cluster,
  1133,
  'SuspendResponses',
  { isSuspended: boolean32.at(0) },
  { doc: 'From a module to its services: whether they must withhold all responses, because no majority agrees.' },
);
