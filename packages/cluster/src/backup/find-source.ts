// SPDX-License-Identifier: Apache-2.0
/** Finds a member to copy from. */

import { type ArchiveSession, AsyncConnect, resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { FragmentAssembler, type Publication } from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import {
  type BackupOriginFields,
  type BackupResponseFields,
  type BackupSummaryFields,
  CLUSTER_SCHEMA,
  EventCode,
} from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  joinMessages,
  type MessageText,
  type Task,
  toError,
  until,
  withFields,
  withTimeout,
} from '@aeron/core/internal';
import { type ClusterMember, parseClusterMembers } from '../config/cluster-members.ts';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { initialMembersOf, type MemberConfiguration } from '../consensus/addresses.ts';
import { decodeConfiguration } from '../protocol/configuration-message.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { MessageWriter } from '../protocol/message-writer.ts';
import type { BackupDependencies } from './backup-dependencies.ts';
import { withEndpoint } from './backup-options.ts';

export interface BackupSource {
  /** The endpoint as it is written in the settings. */
  readonly endpoint: string;
  readonly member: ClusterMember;
  readonly response: BackupResponseFields;
  readonly configuration: MemberConfiguration;
  /** The incarnation id, disk id and services directory that the member reported. Undefined for a Java member. */
  readonly origin: BackupOriginFields | undefined;
  /** The member's summary of its log. Undefined for a Java member. */
  readonly summary: BackupSummaryFields | undefined;
}

export type QueryDependencies = Pick<BackupDependencies, 'aeron' | 'config' | 'credentialsSupplier' | 'subscription'>;

/** Queries the members one by one. @throws AeronError with each member's reason if none can be the source. */
export function* findSource(dependencies: QueryDependencies, endpoints: readonly string[]): Task<BackupSource> {
  const { sourceType } = dependencies.config;
  const problems: MessageText[] = [];
  const candidates = new Set(endpoints);
  for (const endpoint of candidates) {
    try {
      const source = yield* queryMember(dependencies, endpoint);
      const { memberId, leaderMemberId, clusterMembers } = source.response;
      const role = memberId === leaderMemberId ? 'LEADER' : 'FOLLOWER';
      if (sourceType === 'ANY' || sourceType === role) {
        return source;
      }
      problems.push(
        withFields`the member has the wrong role to be a backup source: endpoint=${endpoint} role=${role} sourceType=${sourceType}`,
      );
      // Also query the leader that a follower reports, so that a backup needs to know only one running member.
      const leader = parseClusterMembers(clusterMembers).find(({ id }) => id === leaderMemberId);
      if (role === 'FOLLOWER' && leader !== undefined && endpoints.includes(endpoint)) {
        candidates.add(leader.consensusEndpoint);
      }
    } catch (error) {
      problems.push(toError(error).message);
    }
  }
  const advice =
    'Check the endpoints. If the members authenticate peers by key, the backup needs a key with the replica role';
  throw new AeronError(
    'BACKUP_NO_SOURCE',
    withFields`no member is available as a backup source: ${joinMessages(problems, '; ')}. ${advice}`,
  );
}

/**
 * Sends a backup query to one member, and returns the member with its response.
 *
 * @param logPosition requests the newest snapshots at or before this log position. Default: no limit.
 * @throws AeronError TIMEOUT if the member is down or in an election; CLUSTER on rejection.
 */
export function* queryMember(
  dependencies: QueryDependencies,
  endpoint: string,
  logPosition = Number.MAX_SAFE_INTEGER,
): Task<BackupSource> {
  const { config, subscription } = dependencies;
  const configurations = new Map<number, MemberConfiguration>();
  const preface: BackupQuery['preface'] = { origin: undefined, summary: undefined };
  const channel = withEndpoint(config.consensusChannel, endpoint);
  const responseChannel = yield* until('RESOLVE_PORT', () => subscription.tryResolveChannelEndpointPort());
  const query = { ...dependencies, channel, responseChannel, configurations, preface, logPosition };
  const response = yield* queryBackup(query);
  const { memberId, clusterMembers } = response;
  const members = parseClusterMembers(clusterMembers);
  const member = members.find(({ id }) => id === memberId);
  if (member === undefined) {
    throw new AeronError(
      'CLUSTER',
      withFields`invalid response to the backup query, the member list in it does not identify its sender: endpoint=${endpoint} memberId=${memberId}`,
    );
  }
  // A Java member sends no configuration, because a Java cluster's membership is static and all members vote.
  const configuration = configurations.get(memberId) ?? initialMembersOf(members);
  return { endpoint, member, response, ...preface, configuration };
}

export function* connectToSource(
  { aeron, onError, sourceOptions }: Pick<BackupDependencies, 'aeron' | 'onError' | 'sourceOptions'>,
  { archiveEndpoint, archiveResponseEndpoint }: ClusterMember,
): Task<ArchiveSession> {
  const config = resolveArchiveClientOptions({ errorHandler: onError, ...sourceOptions, aeron });
  const response = ChannelUri.parse(config.channels.response);
  if (archiveResponseEndpoint !== '') {
    response.remove('endpoint');
    response.put('control-mode', 'response');
    response.put('control', archiveResponseEndpoint);
  }
  const channels = { request: withEndpoint(config.channels.request, archiveEndpoint), response: response.toString() };
  const asyncConnect = new AsyncConnect(aeron, { ...config, channels });
  try {
    return yield* until('CONNECT_SOURCE', () => asyncConnect.poll());
  } finally {
    asyncConnect.close(); // a session that has connected stays open
  }
}

// Queries one member for its log, its last leadership term and a set of snapshots.

const FRAGMENT_LIMIT = 10;
const eventCodeName = enumNames(EventCode);

/** The query polls `subscription` for its response, and discards all unrelated messages. */
interface BackupQuery extends QueryDependencies {
  /** The channel to the member's consensus endpoint. */
  readonly channel: string;
  /** The channel on which the member sends its response to `subscription`. */
  readonly responseChannel: string;
  /** Filled in by the query: the member configurations that arrive before the response, by the sender's member id. */
  readonly configurations: Map<number, MemberConfiguration>;
  /** Filled in by the query: the `BackupOrigin` and `BackupSummary` messages that arrive before the response. */
  readonly preface: { origin: BackupSource['origin']; summary: BackupSource['summary'] };
  readonly logPosition: number;
}

function* queryBackup(query: BackupQuery): Task<BackupResponseFields> {
  const { aeron, channel, config } = query;
  const { clock } = aeron.platform;
  const pending = addPublication(aeron, channel, config.consensusStreamId);
  const problem = withFields`the member did not respond to the backup query: channel=${channel}`;
  try {
    const publication = yield* until('ADD_PUBLICATION', () => pending.poll(clock.nanoTime()));
    return yield* withTimeout(clock, config.responseTimeoutNs, problem, sendQueryAndAwaitResponse(query, publication));
  } finally {
    pending.cancel();
  }
}

function* sendQueryAndAwaitResponse(query: BackupQuery, publication: Publication): Task<BackupResponseFields> {
  const { aeron, subscription, responseChannel, credentialsSupplier } = query;
  const writer = new MessageWriter();
  let correlationId = aeron.nextCorrelationId();
  const fields = {
    correlationId,
    responseChannel,
    responseStreamId: subscription.streamId,
    version: CLUSTER_PROTOCOL_VERSION,
    logPosition: query.logPosition,
    encodedCredentials: credentialsSupplier.encodedCredentials(),
  };
  yield* until('SEND_QUERY', () => writer.send(publication, 'BackupQuery', fields) || undefined);
  for (;;) {
    const reply = yield* nextResponse(query, correlationId);
    if (!('encodedChallenge' in reply)) {
      return reply;
    }
    correlationId = aeron.nextCorrelationId();
    const encodedCredentials = credentialsSupplier.onChallenge(reply.encodedChallenge);
    const response = { correlationId, clusterSessionId: reply.clusterSessionId, encodedCredentials };
    yield* until('RESPOND_TO_CHALLENGE', () => writer.send(publication, 'ChallengeResponse', response) || undefined);
  }
}

type ResponseOrChallenge =
  BackupResponseFields | { readonly clusterSessionId: number; readonly encodedChallenge: Uint8Array };

function* nextResponse(
  { channel, configurations, preface, subscription }: BackupQuery,
  correlationId: number,
): Task<ResponseOrChallenge> {
  let response: ResponseOrChallenge | Error | undefined;
  const acceptIfCorrelated = (message: {
    readonly correlationId: number | bigint;
    toObject(): ResponseOrChallenge;
  }): void => {
    response = message.correlationId === correlationId ? message.toObject() : response;
  };
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, void, void>(CLUSTER_SCHEMA, {
    MemberConfiguration: (message) =>
      void configurations.set(message.memberId, decodeConfiguration(message.toObject())),
    BackupOrigin: (message) => {
      if (message.correlationId === correlationId) {
        const origin = message.toObject();
        preface.origin = { ...origin, directory: Uint8Array.from(origin.directory) };
      }
    },
    BackupSummary: (message) => {
      if (message.correlationId === correlationId) {
        preface.summary = message.toObject();
      }
    },
    BackupResponse: acceptIfCorrelated,
    Challenge: acceptIfCorrelated,
    SessionEvent: (event) => {
      if (event.correlationId === correlationId) {
        const reason = `${eventCodeName(event.code)}: ${event.detail}`;
        response = new AeronError(
          'CLUSTER',
          withFields`the member rejected the backup query: channel=${channel}: ${reason}`,
        );
      }
    },
  });
  const assembler = new FragmentAssembler((buffer, offset, length) => {
    try {
      router.route(buffer, offset, length, undefined);
    } catch (error) {
      response ??= toError(error);
    }
  });
  const result = yield* until('AWAIT_RESPONSE', () => {
    subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
    return response;
  });
  if (result instanceof Error) {
    throw result;
  }
  return result;
}
