// SPDX-License-Identifier: Apache-2.0
/**
 * Anonymises a snapshot for a public bug report. All user-chosen text is replaced, because it may contain a host name,
 * and no pattern finds every host name. Equal strings get equal pseudonyms, so a reader can still see which entries
 * belong together.
 */
import type { ClientState, DriverState, StreamState } from '@aeron/driver/internal-findings';
import type { Snapshot } from './snapshot.ts';

const REMOVED = '(removed)';
const NAMING_PARAMETER = /^(endpoint|control|interface|response-endpoint|alias)=(.*)$/;
const SAFE_PARAMETER = /^[a-z-]+=(-?\d+[kmgnu]?s?|true|false|manual|dynamic|response|min|max|cubic|static)$/;

type Rename = (kind: string, text: string) => string;

export function removeAddresses(snapshot: Snapshot): Snapshot {
  const numbers = new Map<string, number>();
  const rename: Rename = (kind, text) => {
    numbers.set(text, numbers.get(text) ?? numbers.size + 1);
    return text === '' ? '' : `${kind}-${numbers.get(text)}`;
  };
  return {
    ...snapshot,
    drivers: snapshot.drivers.map((driver) => redactDriver(driver, rename)),
    plots: {
      ...snapshot.plots,
      series: snapshot.plots.series.map((each) => ({ ...each, name: redactSeriesName(each.name, rename) })),
    },
    unreachable: snapshot.unreachable.map(({ machine }) => ({ machine: rename('machine', machine), problem: REMOVED })),
  };
}

function redactSeriesName(series: string, rename: Rename): string {
  const [, start, path = '', measure] = /^((?:topic|consumer) [^/]*)\/(.*) (\w+)$/.exec(series) ?? [];
  // Split at the last slash, because the name of a dead letter topic contains slashes, whereas a consumer's name has
  // none.
  const [, topic = '', consumer] = (series.startsWith('topic') ? /^(.*)/ : /^(.*)\/([^/]*)$/).exec(path) ?? [];
  const names = [start, rename('name', topic), consumer === undefined ? [] : rename('name', consumer)].flat();
  return start === undefined ? series : `${names.join('/')} ${measure}`;
}

function redactDriver(driver: DriverState, rename: Rename): DriverState {
  const redactClient = (client: ClientState) => ({ ...client, name: rename('program', client.name) });
  const redactStream = <T extends StreamState>(stream: T): T => ({
    ...stream,
    channel: redactChannel(stream.channel, rename),
    subscribers: stream.subscribers.map((subscriber) => ({ ...subscriber, client: redactClient(subscriber.client) })),
  });
  return {
    ...driver,
    machine: rename('machine', driver.machine),
    directory: rename('directory', driver.directory),
    problem: driver.problem && REMOVED,
    publications: driver.publications.map((each) => ({ ...redactStream(each), client: redactClient(each.client) })),
    images: driver.images.map(redactStream),
    errors: driver.errors.map((error) => ({ ...error, text: `${errorClassOf(error.text)} ${REMOVED}` })),
    archives: driver.archives.map((archive) => ({
      ...archive,
      directory: archive.directory && rename('directory', archive.directory),
      recordings: archive.recordings.map((each) => ({ ...each, channel: redactChannel(each.channel, rename) })),
    })),
    archiveProblems: driver.archiveProblems.map(() => REMOVED),
    members: driver.members.map((member) => ({
      ...member,
      problems: member.problems.map((text) => `${REMOVED}${/ \[[A-Z_]+\]$/.exec(text)?.[0] ?? ''}`),
      sessions: member.sessions.map(({ id }) => ({ id, description: REMOVED })),
      topics: member.topics.map((each) => ({ ...each, name: rename('name', each.name) })),
      consumers: member.consumers.map((each) => ({
        ...each,
        topic: rename('name', each.topic),
        name: rename('name', each.name),
      })),
    })),
  };
}

function redactChannel(channel: string, rename: Rename): string {
  const [media = '', ...parameters] = channel.split(/[?|]/);
  const safeParameters = parameters.flatMap((parameter) => {
    const [, name, value = ''] = NAMING_PARAMETER.exec(parameter) ?? [];
    if (name !== undefined) {
      return `${name}=${rename(name === 'alias' ? 'alias' : 'address', value)}`;
    }
    return SAFE_PARAMETER.test(parameter) ? parameter : [];
  });
  return `aeron:${media.endsWith('ipc') ? 'ipc' : 'udp'}${safeParameters.length > 0 ? '?' : ''}${safeParameters.join('|')}`;
}

function errorClassOf(text: string): string {
  return /^(?:[a-z]+\.)*([A-Za-z]*(?:Error|Exception|Event)(?: \[[A-Z_]+\])?)/.exec(text)?.[1] ?? 'Error';
}
