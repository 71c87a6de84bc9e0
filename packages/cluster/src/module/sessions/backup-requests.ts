// SPDX-License-Identifier: Apache-2.0
/**
 * Serves backups and standby nodes. They send to the consensus endpoint of any member, and each request is
 * authenticated separately.
 *
 * @source aeron-cluster/SessionManager
 */

import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { type BackupSummaryFields, CLUSTER_SCHEMA, EventCode } from '@aeron/codecs/internal-cluster';
import { NS_PER_MS, toError, withFields } from '@aeron/core/internal';
import { formatClusterMembers } from '../../config/cluster-members.ts';
import { CLUSTER_PROTOCOL_VERSION } from '../../config/versions.ts';
import { isSeedSnapshot } from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { snapshotsForQuery } from '../../files/recording-log-entry.ts';
import { configurationMessage } from '../../protocol/configuration-message.ts';
import { type SessionDependencies, sessionEvent } from '../base/session-dependencies.ts';
import type { BackupMessage, MessageOrigin } from '../peers/member-inbox.ts';
import { StandbyNotifications } from '../recovery/standby-snapshots.ts';
import { ConnectingClient } from './connecting-clients.ts';
import { ResponseStream } from './response-stream.ts';

/** The maximum number of pending requests, each of which holds a publication. Further requests are dropped. */
const MAX_PENDING_REQUESTS = 16;

interface RequestFields {
  readonly type: PendingBackupRequest['name'];
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly encodedCredentials: Uint8Array;
  readonly version?: number;
}

interface PendingBackupRequest {
  readonly name: 'BackupQuery' | 'HeartbeatRequest' | 'StandbySnapshot';
  readonly client: ConnectingClient;
  /** Handles the request once it is authenticated and authorised. @returns whether it is done. */
  readonly serve: (client: ConnectingClient) => boolean;
}

export class BackupRequests {
  readonly #dependencies: SessionDependencies;
  readonly #standbyNotifications: StandbyNotifications;
  #pending: PendingBackupRequest[] = [];
  /** The authenticator needs unique session ids, so those of requests are negative, unlike those of clients. */
  #nextSessionId = -2;
  /** The response channel of the last logged backup, so that its repeated queries are logged only once. */
  #lastBackupChannel: string | undefined;

  constructor(dependencies: SessionDependencies) {
    this.#dependencies = dependencies;
    this.#standbyNotifications = new StandbyNotifications(dependencies);
  }

  onMessage(message: BackupMessage, origin: MessageOrigin): void {
    switch (message.type) {
      case 'BackupQuery': {
        const logPosition = message.logPosition >= 0 ? message.logPosition : Number.POSITIVE_INFINITY;
        this.#add(message, origin, (client) => {
          this.#logBackup(message.responseChannel);
          return this.#respondToQuery(client, logPosition);
        });
        break;
      }
      case 'HeartbeatRequest':
        this.#add(message, origin, ({ stream, correlationId }) => stream.send('HeartbeatResponse', { correlationId }));
        break;
      case 'StandbySnapshot':
        this.#add(message, origin, (client) => {
          const detail = this.#standbyNotifications.add(
            message.snapshots.map((each) => ({ ...each, timestamp: Number(each.timestamp) })),
          );
          client.rejection = detail === undefined ? undefined : { code: EventCode.ERROR, detail };
          return detail === undefined;
        });
        break;
      case 'ChallengeResponse': {
        const client = this.#pending.find((each) => each.client.sessionId === message.clusterSessionId)?.client;
        client?.onChallengeResponse(message.correlationId, message.encodedCredentials, origin.imageId);
        break;
      }
    }
  }

  /** Runs the periodic maintenance. Must be called every few milliseconds. */
  poll(nowNs: number): void {
    this.#standbyNotifications.poll(this.#dependencies.view.commitPosition, nowNs);
    if (this.#pending.length === 0) {
      return;
    }
    this.#pending = this.#pending.filter((request) => {
      const { client } = request;
      const { stream } = client;
      stream.poll(nowNs);
      const isDone =
        stream.hasFailed ||
        this.#nowMs >= client.deadlineMs ||
        (stream.canReachNewClient(nowNs) && this.#rejectOnError(client, () => this.#advanceRequest(request)));
      if (isDone) {
        stream.close();
      }
      return !isDone;
    });
  }

  get #nowMs(): number {
    return this.#dependencies.platform.clock.nanoTime() / NS_PER_MS;
  }

  #add(
    { type: name, ...fields }: RequestFields,
    { imageId, identity }: MessageOrigin,
    serve: PendingBackupRequest['serve'],
  ): void {
    if (this.#pending.length >= MAX_PENDING_REQUESTS) {
      return;
    }
    const { config } = this.#dependencies;
    const { version = CLUSTER_PROTOCOL_VERSION, encodedCredentials } = fields;
    // A replica key gets the same restrictions as a client, so that it can't direct responses to other peers' channels.
    const requester = identity.startsWith('replica:') ? { identity, isBackup: true } : 'member';
    const client = new ConnectingClient(
      this.#dependencies,
      { ...fields, clusterSessionId: this.#nextSessionId--, imageId, identity, clientInfo: name },
      new ResponseStream(this.#dependencies, fields.responseChannel, fields.responseStreamId, requester),
      this.#nowMs + config.sessionTimeoutNs / NS_PER_MS,
    );
    this.#pending.push({ name, client, serve });
    if (majorVersion(version) === majorVersion(CLUSTER_PROTOCOL_VERSION)) {
      client.authentication.onConnectRequest(encodedCredentials);
    } else {
      const detail = `invalid client version ${formatVersion(version)}, cluster is ${formatVersion(CLUSTER_PROTOCOL_VERSION)}`;
      client.rejection = { code: EventCode.ERROR, detail };
    }
  }

  /** Authenticates, authorises and serves a request, step by step. @returns whether it is done. */
  #advanceRequest({ name, client, serve }: PendingBackupRequest): boolean {
    const { authorisationService, view } = this.#dependencies;
    const { correlationId, principal, rejection, sessionId: clusterSessionId } = client;
    if (rejection !== undefined) {
      return client.stream.send(
        'SessionEvent',
        sessionEvent(this.#dependencies, { clusterSessionId, correlationId, ...rejection }),
      );
    }
    if (principal === undefined) {
      client.authentication.poll();
      return false;
    }
    if (
      !authorisationService.isAuthorised(
        CLUSTER_SCHEMA.id,
        CLUSTER_SCHEMA.messages[name].templateId,
        undefined,
        principal,
      )
    ) {
      client.rejection = { code: EventCode.AUTHENTICATION_REJECTED, detail: `Not authorised for ${name}` };
      return false;
    }
    // The response waits for the end of an election, because the last term of this member may still be replaced.
    return view.electionState === 'CLOSED' && serve(client);
  }

  #logBackup(responseChannel: string): void {
    const { logger, view } = this.#dependencies;
    if (responseChannel !== this.#lastBackupChannel) {
      this.#lastBackupChannel = responseChannel;
      logger.log(
        'BACKUP_PROGRESS',
        withFields`a backup requested the snapshots and the log: logPosition=${view.commitPosition} responseChannel=${responseChannel}`,
      );
    }
  }

  #respondToQuery({ stream, correlationId }: ConnectingClient, logPosition: number): boolean {
    const { config, counters, memberFiles, recordingLog, membership, view } = this.#dependencies;
    const term = recordingLog.terms.at(-1);
    return (
      term !== undefined &&
      // After a membership change, the response waits for the next term, because until then the change may be rolled
      // back.
      membership.configuration.changeTermId < term.leadershipTermId &&
      // Also send the configuration, because `BackupResponse` has no member roles. A Java backup ignores this message.
      stream.send('MemberConfiguration', configurationMessage(membership, view.isConfigurationCommitted, true)) &&
      stream.send('BackupOrigin', {
        correlationId,
        incarnationId: memberFiles.record.incarnationId ?? NO_INCARNATION,
        diskId: memberFiles.record.diskId,
        isSeeded: recordingLog.entries.some(isSeedSnapshot),
        directory: Buffer.from(config.servicesDirectoryName),
      }) &&
      stream.send('BackupSummary', { correlationId, ...this.#createSummary() }) &&
      stream.send('BackupResponse', {
        correlationId,
        logRecordingId: term.recordingId,
        logLeadershipTermId: term.leadershipTermId,
        logTermBaseLogPosition: term.termBaseLogPosition,
        lastLeadershipTermId: term.leadershipTermId,
        lastTermBaseLogPosition: term.termBaseLogPosition,
        commitPositionCounterId: counters.commitPosition.id,
        leaderMemberId: view.leaderMemberId,
        memberId: config.clusterMemberId,
        snapshots: snapshotsForQuery(recordingLog.entries, config.serviceCount, logPosition),
        clusterMembers: formatClusterMembers(membership.members),
      })
    );
  }

  #createSummary(): Omit<BackupSummaryFields, 'correlationId'> {
    const { memberFiles, recordingLog } = this.#dependencies;
    const { terms } = memberFiles.summary.copy();
    const { aheadMs = 0, endPosition: aheadEndPosition = -1 } = memberFiles.record.timeAhead ?? {};
    const endPositions = new Map(
      recordingLog.terms.map((term, index, all) => [term.leadershipTermId, all[index + 1]?.termBaseLogPosition ?? -1]),
    );
    return {
      aheadMs,
      aheadEndPosition,
      terms: terms.flatMap((term) => {
        const endPosition = endPositions.get(term.leadershipTermId);
        return endPosition === undefined ? [] : { ...term, endPosition };
      }),
    };
  }

  /** Runs an action for one request. If it throws, the error is reported and only this request is rejected. */
  #rejectOnError<Result>(client: ConnectingClient, action: () => Result): Result | undefined {
    try {
      return action();
    } catch (error) {
      this.#dependencies.onError(toError(error));
      client.reject();
      return undefined;
    }
  }
}
