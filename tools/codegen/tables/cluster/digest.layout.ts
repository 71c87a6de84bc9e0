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
    startPosition: i64.at(0).about('Position of the snapshot before, where the hashes begin.'),
    logPosition: i64.at(8).about('Where they end.'),
    memberId: i32.at(16).about('The sender.'),
    serviceId: i32.at(20),
    appVersion: i32.at(24),
    entryHash: i32.at(28),
    actionHash: i32.at(32).about('Of timers, messages to the log, and failed callbacks.'),
    responseHash: i32.at(36).about('Of messages to clients, and closed sessions.'),
    roleHash: i32.at(40).about('Of the entries that the member has applied as leader.'),
    snapshotHash: i32.at(44),
    hasSnapshot: boolean32.at(48),
    usesRole: boolean32.at(52).about('The service has learnt the role of its member.'),
    usesMemberId: boolean32.at(56),
    isRebuilding: boolean32.at(60).about('The sender was outvoted, and has not been confirmed since.'),
    isResponse: boolean32.at(64).about('An answer is not answered.'),
  },
  { doc: 'Hashes of what a service has done. It sends them to its consensus module, and that to the other members.' },
);

export const noServiceDigest = message(
  cluster,
  1131,
  'NoServiceDigest',
  { logPosition: i64.at(0), memberId: i32.at(8).about('The sender.'), serviceId: i32.at(12) },
  { doc: 'Answers a ServiceDigest: the member has none for this position, and will have none.' },
);

export const releaseResponses = message(
  cluster,
  1132,
  'ReleaseResponses',
  { logPosition: i64.at(0), serviceId: i32.at(8) },
  { doc: 'From the leading module to a service: no majority is against what it has done up to this position.' },
);
