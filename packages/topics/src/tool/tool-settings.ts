// SPDX-License-Identifier: Apache-2.0
/** The options of aeron-topics. */

import { clusterToolSettings } from '@aeron/cluster/internal';
import { boolean, durationInMs, list, type SettingsConfig, settingsTable, text } from '@aeron/core/internal';
import { GATEWAY_OPTIONS, gatewaySettings } from './gateway-settings.ts';

const { catchupEndpoint, follow, isDryRun, isQuick, keepLast, keepWithinMs, pointId } = clusterToolSettings.rows;
const { acceptedIncarnation, droppedIncarnation } = clusterToolSettings.rows;

const accessListOption = (action: string) =>
  text({
    doc: `Comma-separated names of the keys that may ${action}. "*" means every key, and "default" removes the list.`,
  });

export const toolSettings = settingsTable({
  members: list({
    property: 'aeron.topics.members',
    isBasic: true,
    doc: 'Comma-separated host:port addresses of the members. A client needs only one running member. Default: this machine.',
  }),
  url: list({
    property: 'aeron.topics.url',
    isBasic: true,
    doc: 'The gateway to connect through instead of UDP, such as http://localhost:9080. Separate several with commas.',
  }),
  tokenFile: text({
    property: 'aeron.topics.token.file',
    doc: 'File with the token for --url. It is reread before the token expires. Default: the AERON_TOKEN variable.',
  }),
  allowInsecureToken: boolean({
    property: 'aeron.topics.allow.insecure.token',
    default: false,
    doc: 'Allows sending the token to another machine without TLS. Anyone on the network path can then read it.',
  }),
  self: text({
    property: 'aeron.topics.self',
    isBasic: true,
    doc: 'The address of this member. Default: localhost:9000.',
  }),
  directory: text({
    property: 'aeron.topics.dir',
    isBasic: true,
    doc: 'The data directory of this member. Default: aeron-topics-data.',
  }),
  join: list({ doc: 'Addresses of members of a running server that this member should join.' }),
  standby: boolean({
    default: false,
    doc: 'With serve, joins as a non-voting standby. With client commands, reads from the standby in --members.',
  }),
  health: text({ doc: 'The host:port for /health, /ready and /metrics.' }),
  ...gatewaySettings.rows,
  securityKeyFile: text({ doc: 'The private key of this process, from aeron-key.' }),
  securityPeersFile: text({ doc: 'The public keys that this process trusts.' }),
  timeoutMs: durationInMs({ default: '10s', doc: 'Timeout for connecting to the server.' }),
  maxAge: text({ doc: 'Maximum age of messages before deletion, such as 7d. "none" removes the limit.' }),
  maxBytes: text({
    doc: 'Maximum topic size, such as 10g. The oldest messages are deleted first. "none" removes the limit.',
  }),
  keepUnread: text({ doc: 'If true, messages are retained until all named consumers have processed them.' }),
  duplicateWindow: text({ doc: 'Minimum time for which message ids are deduplicated, such as 10m.' }),
  encoding: text({
    doc: 'Which messages the topic accepts: "values" from applications with a schema, "bytes", or "any". Default: set by the first application with a schema, or by the first message.',
  }),
  allowPublish: accessListOption('publish'),
  allowRead: accessListOption('read'),
  allowConsume: accessListOption('use their own named consumers'),
  allowShare: accessListOption("also use, reset and drop other callers' consumers"),
  allowManage: accessListOption('change and delete the topic'),
  from: text({ doc: 'The position at which tail starts. Default: the last 10 messages.' }),
  end: text({ doc: 'The position at which tail stops, such as now. Default: keep waiting for new messages.' }),
  key: text({ doc: 'The key of the messages.' }),
  id: text({ doc: 'The message id, used for deduplication.' }),
  typed: boolean({
    default: false,
    doc: "Parses each value as JSON and publishes it for consumers with a schema. Implied if the topic's encoding is values.",
  }),
  newOwner: text({
    doc: "Transfers the removed caller's topics and consumers to this caller instead of deleting them.",
  }),
  force: boolean({
    default: false,
    doc: 'Overrides a safety check. remove-caller: deletes topics that other callers use. accept-loss: accepts the loss of messages that an offline member may still have. reset: resets a consumer whose application stores the checkpoint, after you have deleted that checkpoint.',
  }),
  catchupEndpoint,
  follow,
  isQuick,
  keepLast,
  keepWithinMs,
  acceptedIncarnation,
  droppedIncarnation,
  isDryRun,
  pointId,
  to: text({ doc: 'Restores up to this time, such as 2030-01-31T14:05:00Z, or up to this log position.' }),
});

export type ToolSettings = SettingsConfig<typeof toolSettings>;
export type OptionName = keyof typeof toolSettings.rows;

export const TOOL_OPTIONS: Readonly<Record<OptionName, string>> = {
  members: '--members <addresses>',
  url: '--url <urls>',
  tokenFile: '--token-file <path>',
  allowInsecureToken: '--allow-insecure-token',
  self: '--self <host:port>',
  directory: '--directory <path>',
  join: '--join <addresses>',
  standby: '--standby',
  health: '--health <host:port>',
  ...GATEWAY_OPTIONS,
  securityKeyFile: '--security-key-file <path>',
  securityPeersFile: '--security-peers-file <path>',
  timeoutMs: '--timeout <duration>',
  maxAge: '--max-age <duration>',
  maxBytes: '--max-bytes <size>',
  keepUnread: '--keep-unread <true|false>',
  duplicateWindow: '--duplicate-window <duration>',
  encoding: '--encoding <values|bytes|any>',
  allowPublish: '--allow-publish <names>',
  allowRead: '--allow-read <names>',
  allowConsume: '--allow-consume <names>',
  allowShare: '--allow-share <names>',
  allowManage: '--allow-manage <names>',
  from: '--from <position>',
  end: '--end <position>',
  key: '--key <key>',
  id: '--id <id>',
  typed: '--typed',
  newOwner: '--new-owner <caller>',
  force: '--force',
  catchupEndpoint: '--endpoint <host:port>',
  follow: '--follow',
  isQuick: '--quick',
  keepLast: '--keep-last <count>',
  keepWithinMs: '--keep-within <duration>',
  acceptedIncarnation: '--accept-incarnation <id>',
  droppedIncarnation: '--drop-incarnation <id>',
  isDryRun: '--dry-run',
  pointId: '--point <id>',
  to: '--to <time|position>',
};
