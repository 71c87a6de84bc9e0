// SPDX-License-Identifier: Apache-2.0
/** The steps by which a new leader opens its log, in order. */
import { addPublication } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { assert, type Task, until } from '@aeron/core/internal';
import type { AppendTermEvent, JoinLogAsLeader, OpenLogPublication } from '../../consensus/effects.ts';
import type { LogJoined, LogPublicationOpened, TermEventAppended } from '../../consensus/inputs.ts';
import { joinServices, NO_MAX_POSITION } from './join-services.ts';
import { isMultiDestinationLog, localLogChannel, publicationChannel } from './log-channels.ts';
import type { LogDependencies } from './log-dependencies.ts';

/** Adds the log publication at the position where the log ends, with all other members as its destinations. */
export function* openLogPublication(
  dependencies: LogDependencies,
  { position }: OpenLogPublication,
): Task<LogPublicationOpened> {
  const { aeron, config, platform, publisher, recording, streams } = dependencies;
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const channel = publicationChannel(dependencies, tags, position, recording.format);
  const pendingPublication = addPublication(aeron, channel, config.logStreamId);
  let isOpen = false;
  try {
    const publication = yield* until('ADD_LOG_PUBLICATION', () => pendingPublication.poll(platform.clock.nanoTime()));
    isOpen = true;
    [streams.channelTag] = tags;
    streams.publication = publication;
    streams.logEndpoints = [];
    publisher.publication = publication;
    updateLogDestinations(dependencies);
    return { type: 'logPublicationOpened', logSessionId: publication.sessionId };
  } finally {
    if (!isOpen) {
      pendingPublication.cancel();
    }
  }
}

/** On a leader, updates the log publication's destinations, because a follower's address can change during a term. */
export function updateLogDestinations({ config, membership, streams }: LogDependencies): void {
  const { logEndpoints: old, publication } = streams;
  if (publication === undefined || publication.isClosed || !isMultiDestinationLog(config)) {
    return;
  }
  streams.logEndpoints = membership.others.map(({ logEndpoint }) => logEndpoint);
  for (const endpoint of old.filter((each) => !streams.logEndpoints.includes(each))) {
    publication.asyncRemoveDestination(ChannelUri.createDestinationUri(config.logChannel, endpoint));
  }
  for (const endpoint of streams.logEndpoints.filter((each) => !old.includes(each))) {
    publication.asyncAddDestination(ChannelUri.createDestinationUri(config.logChannel, endpoint));
  }
}

/** Starts recording the leader's log before the services join it, so that they never read an unrecorded entry. */
export function* joinLogAsLeader(
  dependencies: LogDependencies,
  { position, isStartup }: JoinLogAsLeader,
): Task<LogJoined> {
  const { config, recording, streams } = dependencies;
  const { publication, channelTag } = streams;
  assert(publication !== undefined, 'the log has no publication');
  const { sessionId, streamId } = publication;
  const channel = localLogChannel(config, channelTag, sessionId);
  yield* recording.start({ channel, streamId, sourceLocation: 'LOCAL' });
  yield* joinServices(dependencies, {
    channel: channel.startsWith('aeron:ipc') ? channel : `aeron-spy:${channel}`,
    streamId,
    sessionId,
    position,
    maxPosition: NO_MAX_POSITION,
    isStartup,
    role: 'LEADER',
  });
  return { type: 'logJoined' };
}

/** Appends the first entry of a term. Once it is committed, all earlier entries are permanently committed too. */
export function* appendTermEvent(
  { clusterClock, config, memberFiles, publisher }: LogDependencies,
  { leadershipTermId, termBaseLogPosition }: AppendTermEvent,
): Task<TermEventAppended> {
  const logPosition = yield* until('APPEND_TERM_EVENT', () =>
    publisher.appendNewTerm({
      leadershipTermId,
      termBaseLogPosition,
      leaderMemberId: config.clusterMemberId,
      timestamp: clusterClock.time(),
      appVersion: config.appVersion,
      timeUnit: config.timeUnit,
    }),
  );
  assert(publisher.publication !== undefined, 'an entry was appended without a log publication');
  memberFiles.summary.onTerm({ leadershipTermId, logSessionId: publisher.publication.sessionId });
  return { type: 'termEventAppended', logPosition };
}
