// SPDX-License-Identifier: Apache-2.0
/** The options of aeron-topics. */

import { clusterToolSettings } from '@aeron/cluster/internal';
import { boolean, durationInMs, list, type SettingsConfig, settingsTable, text } from '@aeron/core/internal';
import { GATEWAY_OPTIONS, gatewaySettings } from './gateway-settings.ts';

const { catchupEndpoint, follow, isDryRun, isQuick, keepLast, keepWithinMs, pointId } = clusterToolSettings.rows;
const { acceptedIncarnation, droppedIncarnation } = clusterToolSettings.rows;

const accessListOption = (action: string) =>
  text({
    doc: `Comma-separated names of the client keys that may ${action}. "*" allows every key, and "default" removes the topic's list for this permission.`,
  });

export const toolSettings = settingsTable({
  members: list({
    property: 'aeron.topics.members',
    isBasic: true,
    doc: 'Comma-separated host:port addresses of the members. A client may list only some of them. Default: this machine.',
  }),
  url: list({
    property: 'aeron.topics.url',
    isBasic: true,
    doc: 'The gateway to connect through instead of UDP, such as http://localhost:9080. Separate several with commas.',
  }),
  tokenFile: text({
    property: 'aeron.topics.token.file',
    doc: 'File with the token for --url. The file is read again before the token expires. By default, the token comes from the environment variable AERON_TOKEN.',
  }),
  allowInsecureToken: boolean({
    property: 'aeron.topics.allow.insecure.token',
    default: false,
    doc: 'Allows sending the token to another machine without TLS. Anyone on the network path can then read it.',
  }),
  self: text({
    property: 'aeron.topics.self',
    isBasic: true,
    doc: 'Address of this member. Default: localhost:9000.',
  }),
  directory: text({
    property: 'aeron.topics.dir',
    isBasic: true,
    doc: 'Data directory. Default: aeron-topics-data.',
  }),
  join: list({ doc: 'Makes this member join a running cluster. List the addresses of one or more of its members.' }),
  standby: boolean({
    default: false,
    doc: 'With the serve command, makes this member join as a non-voting standby. With a client command, reads from the standby whose address is given in --members.',
  }),
  health: text({ doc: 'The host:port for /health, /ready and /metrics.' }),
  ...gatewaySettings.rows,
  securityKeyFile: text({ doc: 'File with the private key of this process, as created by aeron-key.' }),
  securityPeersFile: text({ doc: 'File with the trusted public keys.' }),
  timeoutMs: durationInMs({ default: '10s', doc: 'Timeout for connecting to the server.' }),
  maxAge: text({ doc: 'Maximum age of messages before deletion, such as 7d. "none" removes the limit.' }),
  maxBytes: text({
    doc: 'Maximum topic size, such as 10g. The oldest messages are deleted first. "none" removes the limit.',
  }),
  keepUnread: text({ doc: 'If true, messages are retained until all named consumers have processed them.' }),
  duplicateWindow: text({ doc: 'Minimum time for which message ids are deduplicated, such as 10m.' }),
  encoding: text({
    doc: 'Determines which messages the topic accepts. "values" accepts structured values from applications with a schema, "bytes" accepts raw bytes, and "any" accepts both. By default, the first application with a schema, or the first message, sets the encoding.',
  }),
  allowPublish: accessListOption('publish'),
  allowRead: accessListOption('read'),
  allowConsume: accessListOption('use their own named consumers'),
  allowShare: accessListOption("use, reset and drop other callers' consumers as well as their own"),
  allowManage: accessListOption('change and delete the topic'),
  from: text({ doc: 'The position at which tail starts. Default: the last 10 messages.' }),
  end: text({ doc: 'The position at which tail stops, such as now. Default: keep waiting for new messages.' }),
  ignoreDelays: boolean({
    default: false,
    doc: 'Shows a delayed message that a release before 0.5.0 stored at once. By default, tail waits until it is due.',
  }),
  key: text({ doc: 'The key of the messages.' }),
  id: text({ doc: 'The message id, used for deduplication.' }),
  typed: boolean({
    default: false,
    doc: "Parses each value as JSON and publishes it as a structured value, which consumers with a schema can read. This is automatic if the topic has the encoding 'values'.",
  }),
  newOwner: text({
    doc: "Names the caller that takes over the removed caller's topics and consumers. Without this option, they are deleted.",
  }),
  force: boolean({
    default: false,
    doc: 'Overrides a safety check. With remove-caller, also deletes topics that other callers use. With accept-loss, proceeds even if an offline member may still have the messages. With reset, proceeds even if the application stores its own checkpoint, which you must delete first.',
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
  ignoreDelays: '--ignore-delays',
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
