// SPDX-License-Identifier: Apache-2.0
/** Layout table for divergence detection. The reference does not have this message and skips it. See ADR 67. */
import { boolean32, group, i32, i64, message } from '../../../../tools/codegen/sbe-rows.ts';
import { cluster } from './common.layout.ts';

export const serviceDigest = message(
  cluster,
  1020,
  'ServiceDigest',
  {
    startPosition: i64.at(0).about('Position of the snapshot before, where the hashes begin.'),
    logPosition: i64.at(8).about('Position of the snapshot.'),
    stride: i64.at(16).about('Number of entries from one checkpoint to the next.'),
    memberId: i32.at(24).about('The sender.'),
    serviceId: i32.at(28),
    snapshotHash: i32.at(32),
    isAnswer: boolean32.at(36).about('An answer is not answered.'),
    checkpoints: group({
      logPosition: i64.at(0),
      entryHash: i32.at(8).about('Of all entries up to this position.'),
      outputHash: i32.at(12).about('Of all that the service has done for them.'),
    }),
  },
  { doc: 'Hashes of what a service has done. It sends them to its consensus module, and that to the other members.' },
);
