// SPDX-License-Identifier: Apache-2.0
/** Settings rows of a member: snapshots that standby nodes take for it. */
import { boolean, duration, settingsTable } from '@aeron/core/internal';

export const standbySettings = settingsTable(
  {
    acceptStandbySnapshots: boolean({
      property: 'aeron.cluster.accept.standby.snapshots',
      default: false,
      doc: 'Whether standby nodes may announce snapshots. The member copies the newest ones when it starts, and when an operator asks.',
    }),
    standbySnapshotNotificationProcessingDelayNs: duration({
      property: 'aeron.cluster.standby.snapshot.notification.processing.delay',
      default: '0',
      doc: 'How long an announced snapshot waits after its position is committed, before it enters the recording log.',
    }),
  },
  'Standby snapshots',
);
