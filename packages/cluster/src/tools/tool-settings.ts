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
  isDryRun: boolean({ default: false, doc: 'purge and force-new-cluster only print what they would do.' }),
  follow: boolean({ default: false, doc: 'backup: go on copying until the tool is stopped.' }),
  catchupEndpoint: text({
    doc: 'backup: an address of this machine that the members can reach. Port 0 is any free one. Not needed for members on localhost.',
  }),
  archiveDirectoryName: text({
    doc: 'Archive directory of a backup, or of a member to inspect. Unset: the folder archive in the cluster directory, or beside it.',
  }),
  fromPosition: integer({
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    doc: 'inspect, compare: begin after this log position.',
  }),
  toPosition: integer({ min: 0, max: Number.MAX_SAFE_INTEGER, doc: 'inspect, compare: end at this log position.' }),
  isJson: boolean({ default: false, doc: 'inspect: print one JSON object on each line.' }),
  scratchDirectoryName: text({
    doc: 'verify-backup, inspect, compare: where to put temporary files. Unset: the temporary directory.',
  }),
  replayChannel: text({
    property: 'aeron.cluster.tool.replay.channel',
    default: 'aeron:ipc',
    doc: 'Channel on which the tool reads recordings.',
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
  follow: '--follow',
  catchupEndpoint: '--endpoint <host:port>',
  archiveDirectoryName: '--archive-dir <path>',
  scratchDirectoryName: '--scratch-dir <path>',
  fromPosition: '--from <position>',
  toPosition: '--to <position>',
  isJson: '--json',
} as const;
