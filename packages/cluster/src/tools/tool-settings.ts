// SPDX-License-Identifier: Apache-2.0
/** The settings of cluster-tool, and their command-line options. */
import { boolean, duration, integer, settingsTable, text } from '@aeron/core/internal';

/** Every setting of cluster-tool. */
export const clusterToolSettings = settingsTable({
  timeoutNs: duration({
    property: 'aeron.cluster.tool.timeout',
    default: '0',
    doc: 'How long to wait for the mark file of a node that is starting. It also extends the waits for the answers of a node.',
  }),
  isDryRun: boolean({ default: false, doc: 'purge only prints what it would delete.' }),
  replayChannel: text({
    property: 'aeron.cluster.tool.replay.channel',
    default: 'aeron:ipc',
    doc: 'Channel on which describe-latest-cm-snapshot reads the snapshot.',
  }),
  replayStreamId: integer({
    property: 'aeron.cluster.tool.replay.stream.id',
    default: 103,
    doc: 'Stream id on this channel.',
  }),
});

export const TOOL_OPTIONS = {
  isDryRun: '--dry-run',
  timeoutNs: '--timeout <time>',
} as const;
