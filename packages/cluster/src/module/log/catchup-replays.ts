// SPDX-License-Identifier: Apache-2.0
/** The replays of the leader's log from which followers catch up. */

import { stopReplay } from '@aeron/archive/internal';
import type { ArchiveRequest, ArchiveSession } from '@aeron/archive/low-level';
import { DRIVER_COUNTERS, NULL_VALUE, readStreamCounterKey } from '@aeron/codecs/internal';
import { readCounters, toError } from '@aeron/core/internal';
import type { StartCatchupReplay } from '../../consensus/effects.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { catchupReplayChannel } from './log-channels.ts';

interface MemberContactLookup {
  lastContact(memberId: number): { readonly hasStopped: boolean } | undefined;
}

export class CatchupReplays {
  readonly #dependencies: ModuleDependencies;
  readonly #archive: ArchiveSession;
  readonly #inbox: MemberContactLookup;
  readonly #onFailed: (memberId: number) => void;
  readonly #requests = new Map<number, ArchiveRequest>();
  /** Each follower's last stopped replay request. The archive may still create its publication until it responds. */
  readonly #stoppedRequests = new Map<number, ArchiveRequest>();

  /** @param onFailed called when a replay can't start yet, or fails. */
  constructor(
    dependencies: ModuleDependencies,
    { archive, inbox }: { readonly archive: ArchiveSession; readonly inbox: MemberContactLookup },
    onFailed: (memberId: number) => void,
  ) {
    this.#inbox = inbox;
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#onFailed = onFailed;
  }

  /** Starts a replay of the log to a follower. An earlier replay to that follower is stopped first. */
  start(
    { memberId, position, catchupEndpoint }: StartCatchupReplay,
    log: { readonly recordingId: number; readonly logSessionId: number },
  ): void {
    this.stop(memberId);
    if (
      this.#stoppedRequests.get(memberId)?.isDone === false ||
      this.#hasLingeringReplay(catchupEndpoint, log.logSessionId)
    ) {
      this.#onFailed(memberId); // the follower retries its request
      return;
    }
    const { config, onError } = this.#dependencies;
    const onFailure = (error: unknown): void => {
      if (this.#requests.get(memberId) === request) {
        this.#requests.delete(memberId);
        // Don't report the error if the follower has shut down, because the replay can't connect in that case.
        if (this.#inbox.lastContact(memberId)?.hasStopped !== true) {
          onError(toError(error));
        }
        this.#onFailed(memberId);
      }
    };
    const request: ArchiveRequest = this.#archive.request(
      'ReplayRequest',
      {
        recordingId: log.recordingId,
        position,
        length: Number.MAX_SAFE_INTEGER,
        replayChannel: catchupReplayChannel(config, { memberId, catchupEndpoint, logSessionId: log.logSessionId }),
        replayStreamId: config.logStreamId,
        fileIoMaxLength: NULL_VALUE,
        replayToken: BigInt(NULL_VALUE),
      },
      {
        onAsyncError: onFailure,
        onDone: ({ error }) => {
          if (error !== undefined) {
            onFailure(error);
          }
        },
      },
    );
    this.#requests.set(memberId, request);
  }

  stop(memberId: number): void {
    const request = this.#requests.get(memberId);
    if (request !== undefined) {
      this.#requests.delete(memberId);
      this.#stoppedRequests.set(memberId, request);
      stopReplay(this.#archive, request);
    }
  }

  stopAll(): void {
    for (const memberId of [...this.#requests.keys()]) {
      this.stop(memberId);
    }
  }

  /**
   * Whether the driver still has the publication of an earlier replay to this endpoint. All replays of a term use the
   * log's session id, so the driver would reject a second replay to the same endpoint.
   */
  #hasLingeringReplay(endpoint: string, sessionId: number): boolean {
    const counters = this.#dependencies.aeron.countersReader;
    const labels = readCounters(counters, DRIVER_COUNTERS.SENDER_POSITION.typeId, (id) =>
      readStreamCounterKey(counters.getCounterKey(id))?.sessionId === sessionId
        ? counters.getCounterLabel(id)
        : undefined,
    );
    return labels.some((label) => label.split(/[?|]/).includes(`endpoint=${endpoint}`));
  }
}
