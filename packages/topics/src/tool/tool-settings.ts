// SPDX-License-Identifier: Apache-2.0
/** The options of aeron-topics. */

import { clusterToolSettings } from '@aeron/cluster/internal';
import { boolean, durationInMs, list, type SettingsConfig, settingsTable, text } from '@aeron/core/internal';
import { GATEWAY_OPTIONS, gatewaySettings } from './gateway-settings.ts';

const { catchupEndpoint, follow, isDryRun, isQuick, keepLast, keepWithinMs, pointId } = clusterToolSettings.rows;
const { acceptedIncarnation, droppedIncarnation } = clusterToolSettings.rows;

const callers = (action: string) =>
  text({
    doc: `The names of the keys that may ${action}, with commas between them. "*" is every key, and "default" removes the list.`,
  });

export const toolSettings = settingsTable({
  members: list({
    property: 'aeron.topics.members',
    isBasic: true,
    doc: 'The members, as host:port with commas between them. A client needs only one that runs. Default: this machine.',
  }),
  url: list({
    property: 'aeron.topics.url',
    isBasic: true,
    doc: 'A client connects through this gateway, such as http://localhost:9080, and not over UDP. Commas separate several.',
  }),
  tokenFile: text({
    property: 'aeron.topics.token.file',
    doc: 'Has the token for --url, and is read again before that expires. Default: the token in the variable AERON_TOKEN.',
  }),
  allowInsecureToken: boolean({
    property: 'aeron.topics.allow.insecure.token',
    default: false,
    doc: 'Sends the token to another machine even without TLS, so that anybody on the way can read it.',
  }),
  self: text({
    property: 'aeron.topics.self',
    isBasic: true,
    doc: 'The address of this member. Default: localhost:9000.',
  }),
  directory: text({
    property: 'aeron.topics.dir',
    isBasic: true,
    doc: 'Holds the data of this member. Default: aeron-topics-data.',
  }),
  join: list({ doc: 'Members of a running server, which this one asks to add it.' }),
  standby: boolean({
    default: false,
    doc: 'A member that joins does not vote. A client reads at the standby in --members.',
  }),
  health: text({ doc: 'The host:port for /health, /ready and /metrics.' }),
  ...gatewaySettings.rows,
  securityKeyFile: text({ doc: 'The private key of this process, from aeron-key.' }),
  securityPeersFile: text({ doc: 'The public keys that this process trusts.' }),
  timeoutMs: durationInMs({ default: '10s', doc: 'How long a client tries to reach the server.' }),
  maxAge: text({ doc: 'Messages are deleted at this age, such as 7d. "none" removes the limit.' }),
  maxBytes: text({ doc: 'The oldest messages are deleted beyond this size, such as 10g. "none" removes the limit.' }),
  keepUnread: text({ doc: 'With true, messages stay while a named consumer lacks them.' }),
  duplicateWindow: text({ doc: 'How long the id of a message is sure to remove duplicates, such as 10m.' }),
  encoding: text({
    doc: 'What the topic takes: "values" of programs that have a schema, "bytes", or "any". Default: the first program with a schema decides, or the first message.',
  }),
  allowPublish: callers('publish'),
  allowRead: callers('read'),
  allowConsume: callers('use named consumers of their own'),
  allowShare: callers('also use, reset and drop the consumers of others'),
  allowManage: callers('change and delete the topic'),
  from: text({ doc: 'The place at which tail begins. Default: the last 10 messages.' }),
  end: text({ doc: 'The place at which tail ends, such as now. Default: it follows the topic.' }),
  key: text({ doc: 'The key of the messages.' }),
  id: text({ doc: 'The id of the message, which removes duplicates.' }),
  typed: boolean({
    default: false,
    doc: 'Each value is JSON, and is published for consumers that have a schema. A topic of values needs no such option.',
  }),
  newOwner: text({ doc: 'The caller that gets the topics and consumers of a removed one, so that none is deleted.' }),
  force: boolean({
    default: false,
    doc: 'Deletes topics that other callers use, gives up messages that a member that is down may have, or resets a consumer whose own checkpoint you have deleted.',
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
  from: '--from <place>',
  end: '--end <place>',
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
