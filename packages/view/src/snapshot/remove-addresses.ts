// SPDX-License-Identifier: Apache-2.0
/**
 * Anonymises a snapshot for a public bug report. All user-chosen text is replaced, because it may contain a host name,
 * and no pattern finds every host name. Equal strings get equal pseudonyms, so a reader can still see which entries
 * belong together.
 */
import {
  type ClientState,
  type DriverState,
  problemCodeOf,
  type StreamState,
  serverNameOf,
} from '@aeron/driver/internal-findings';
import type { Snapshot } from './snapshot.ts';

const REMOVED = '(removed)';
const IDENTIFYING_PARAMETER = /^(endpoint|control|interface|response-endpoint|alias)=(.*)$/;
/** The aliases that the servers give to their own streams. */
const SERVER_ALIAS = /^alias=(log|reply-port)$/;
const SAFE_PARAMETER = /^[a-z-]+=(-?\d+[kmgnu]?s?|true|false|manual|dynamic|response|min|max|cubic|static)$/;

type Pseudonymise = (kind: string, text: string) => string;

export function removeAddresses(snapshot: Snapshot): Snapshot {
  const pseudonymNumbers = new Map<string, number>();
  const pseudonymise: Pseudonymise = (kind, text) => {
    pseudonymNumbers.set(text, pseudonymNumbers.get(text) ?? pseudonymNumbers.size + 1);
    return text === '' ? '' : `${kind}-${pseudonymNumbers.get(text)}`;
  };
  return {
    ...snapshot,
    drivers: snapshot.drivers.map((driver) => redactDriver(driver, pseudonymise)),
    plots: {
      ...snapshot.plots,
      series: snapshot.plots.series.map((each) => ({ ...each, name: redactSeriesName(each.name, pseudonymise) })),
    },
    events: snapshot.events.map((event) => ({ ...event, names: [], place: pseudonymise('directory', event.place) })),
    unreachable: snapshot.unreachable.map(({ machine }) => ({
      machine: pseudonymise('machine', machine),
      problem: REMOVED,
    })),
  };
}

function redactSeriesName(series: string, pseudonymise: Pseudonymise): string {
  const [, start, path = '', measure] = /^((?:topic|consumer) [^/]*)\/(.*) (\w+)$/.exec(series) ?? [];
  // Split at the last slash, because the name of a dead letter topic contains slashes, whereas a consumer's name has
  // none.
  const [, topic = '', consumer] = (series.startsWith('topic') ? /^(.*)/ : /^(.*)\/([^/]*)$/).exec(path) ?? [];
  const names = [
    start,
    pseudonymise('name', topic),
    consumer === undefined ? [] : pseudonymise('name', consumer),
  ].flat();
  return start === undefined ? series : `${names.join('/')} ${measure}`;
}

function redactDriver(driver: DriverState, pseudonymise: Pseudonymise): DriverState {
  const redactClient = (client: ClientState) => ({
    ...client,
    name: serverNameOf(client.name) ?? pseudonymise('program', client.name),
  });
  const redactStream = <T extends StreamState>(stream: T): T => ({
    ...stream,
    channel: redactChannel(stream.channel, pseudonymise),
    subscribers: stream.subscribers.map((subscriber) => ({ ...subscriber, client: redactClient(subscriber.client) })),
  });
  return {
    ...driver,
    machine: pseudonymise('machine', driver.machine),
    directory: pseudonymise('directory', driver.directory),
    problem: driver.problem && REMOVED,
    strandedClients: driver.strandedClients.map(redactClient),
    subjectPublishers: driver.subjectPublishers.map((each) => ({
      ...each,
      channel: redactChannel(each.channel, pseudonymise),
      client: redactClient(each.client),
      readers: each.readers.map((reader) => ({ ...reader, name: pseudonymise('program', reader.name) })),
    })),
    paths: driver.paths.map((each) => ({ ...each, host: pseudonymise('address', each.host) })),
    timedOutClients: driver.timedOutClients.map(redactClient),
    publications: driver.publications.map((each) => ({ ...redactStream(each), client: redactClient(each.client) })),
    images: driver.images.map(redactStream),
    errors: driver.errors.map((error) => ({ ...error, text: `${error.codes[0] ?? 'Error'} ${REMOVED}` })),
    archives: driver.archives.map((archive) => ({
      ...archive,
      directory: archive.directory && pseudonymise('directory', archive.directory),
      recordings: archive.recordings.map((each) => ({ ...each, channel: redactChannel(each.channel, pseudonymise) })),
    })),
    archiveProblems: driver.archiveProblems.map(() => REMOVED),
    members: driver.members.map((member) => ({
      ...member,
      directory: member.directory && pseudonymise('directory', member.directory),
      problems: member.problems.map(problemCodeOf).map((code) => (code ? `${REMOVED} [${code}]` : REMOVED)),
      sessions: member.sessions.map((session) => ({ ...session, description: REMOVED })),
      topics: member.topics.map((each) => ({ ...each, name: pseudonymise('name', each.name) })),
      consumers: member.consumers.map((each) => ({
        ...each,
        topic: pseudonymise('name', each.topic),
        name: pseudonymise('name', each.name),
      })),
    })),
  };
}

function redactChannel(channel: string, pseudonymise: Pseudonymise): string {
  const [media = '', ...parameters] = channel.split(/[?|]/);
  const safeParameters = parameters.flatMap((parameter) => {
    const [, name, value = ''] = IDENTIFYING_PARAMETER.exec(parameter) ?? [];
    if (SERVER_ALIAS.test(parameter)) {
      return parameter;
    }
    if (name !== undefined) {
      return `${name}=${pseudonymise(name === 'alias' ? 'alias' : 'address', value)}`;
    }
    return SAFE_PARAMETER.test(parameter) ? parameter : [];
  });
  return `aeron:${media.endsWith('ipc') ? 'ipc' : 'udp'}${safeParameters.length > 0 ? '?' : ''}${safeParameters.join('|')}`;
}
