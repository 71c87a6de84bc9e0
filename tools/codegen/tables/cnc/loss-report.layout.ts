// SPDX-License-Identifier: Apache-2.0
/** Layout table of the loss report. Code: generated/. */
import { ascii, i32, i64, layout } from '../../layout.ts';

export const lossReportEntry = layout(
  'LossReportEntry',
  {
    observationCount: i64.at(0).about('0 ends the report. Stored last.'),
    totalBytesLost: i64.at(8),
    firstObservationTimestampMs: i64.at(16).about('Epoch ms.'),
    lastObservationTimestampMs: i64.at(24).about('Epoch ms.'),
    sessionId: i32.at(32),
    streamId: i32.at(36),
    channel: ascii().at(40).about('Channel URI of the subscription.'),
    source: ascii().about('`host:port` of the sender.'),
  },
  { doc: 'Entry of loss-report.dat.', source: 'aeron-driver/LossReport', alignment: 64 },
);
