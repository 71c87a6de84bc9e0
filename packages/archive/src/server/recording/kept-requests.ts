// SPDX-License-Identifier: Apache-2.0
/**
 * The requests to record that hold until they are withdrawn. Whenever one of them has no subscription, as after a
 * restart, it gets a new one. See docs/internals/archive.md#requests-that-hold.
 */
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, isAeronError, type Task, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { recordingKey } from '../../common/feed-channel.ts';
import { isOutOfSpace } from '../../recorder/next-segment.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import { readRequests, reserveSpace, type StoredRequest, writeRequests } from './request-file.ts';
import { Requesters } from './requester.ts';

/** The media driver may reject a subscription for a while, such as when its port is in use. */
const RETRY_INTERVAL_NS = 2e9;

export interface KeyedRequest extends StoredRequest {
  /** Identifies the stream: see `recordingKey`. */
  readonly key: string;
}

export interface KeptRequest {
  readonly info: KeyedRequest;
  readonly requesters: Requesters;
}

/** Each owner has its own request for a stream, so that one owner cannot block another. */
export const requestIdOf = ({ key, owner }: Pick<KeyedRequest, 'key' | 'owner'>): string =>
  JSON.stringify([key, owner]);

export class KeptRequests implements Session {
  readonly isDone = false;
  readonly isDormant = true;
  /** Whether a request that was once stored and is missing now has been withdrawn, and not lost with its file. */
  knowsWithdrawals = false;
  /** By `requestIdOf`. */
  all: ReadonlyMap<string, KeptRequest> = new Map();
  readonly #dependencies: ConductorDependencies;
  readonly #subscribeIfMissing: (request: KeptRequest) => void;
  /** Whether the file still has a withdrawn request, because the disk was full. */
  #isFileStale = false;
  #nextCheckNs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ConductorDependencies, subscribeIfMissing: (request: KeptRequest) => void) {
    this.#dependencies = dependencies;
    this.#subscribeIfMissing = subscribeIfMissing;
  }

  /** Subscribes at once, so that a recording has everything that is published after the archive has started. */
  resume(): void {
    const { platform, config, onError, sessions } = this.#dependencies;
    try {
      const requests = readRequests(platform.files, config.archiveDirectoryName);
      this.knowsWithdrawals = requests !== undefined;
      this.all = new Map(
        requests?.map((stored) => {
          const info = { ...stored, key: recordingKey(stored.streamId, ChannelUri.parse(stored.originalChannel)) };
          return [requestIdOf(info), { info, requesters: new Requesters() }];
        }),
      );
    } catch (error) {
      if (!isAeronError(error, 'FILE_CORRUPT')) {
        throw error;
      }
      onError(error);
    }
    for (const { info } of this.all.values()) {
      const text = 'resumed a recording request. Messages that were published while the archive was down are missing';
      const details = withFields`channel=${info.originalChannel} streamId=${info.streamId}`;
      onError(new AeronError('RECORDING_INTERRUPTED', withFields`${text}: ${details}`));
    }
    this.#reserveSpace();
    this.doWork(platform.clock.nanoTime());
    sessions.add(this);
  }

  doWork(nowNs: number): number {
    if (nowNs >= this.#nextCheckNs) {
      this.#nextCheckNs = nowNs + RETRY_INTERVAL_NS;
      this.all.forEach(this.#subscribeIfMissing);
      if (this.#isFileStale) {
        this.#dependencies.sessions.run(
          this.#remove(''),
          () => undefined,
          () => undefined,
        );
      }
    }
    return 0;
  }

  close(): void {
    // The requests stay in their file.
  }

  /** Stores a request in place of an earlier one for its stream. The caller must have the permit for a sync. */
  store(request: KeptRequest): void {
    this.#write(new Map(this.all).set(requestIdOf(request.info), request));
  }

  /** Tells the request's other clients, which would otherwise wait for it. */
  *withdraw({ session }: ControlRequest, id: string): Task<void> {
    const requesters = this.all.get(id)?.requesters;
    yield* this.#remove(id);
    this.knowsWithdrawals = true;
    for (const other of requesters?.all.filter((each) => each.session !== session) ?? []) {
      other.fail(new ArchiveError('UNKNOWN_SUBSCRIPTION', 'another client stopped the recording request'));
    }
  }

  *#remove(id: string): Task<void> {
    yield* this.#dependencies.sessions.acquireSyncPermit();
    const rest = new Map([...this.all].filter(([each]) => each !== id));
    try {
      this.#write(rest);
    } catch (error) {
      if (!isOutOfSpace(error)) {
        throw error;
      }
      // Another writer has taken the reserved space.
      if (!this.#isFileStale) {
        const text = 'a withdrawn recording request stays in its file until the disk has space. A restart resumes it';
        this.#dependencies.onError(new ArchiveError('STORAGE_SPACE', text, { category: 'WARN' }));
      }
      this.all = rest;
      this.#isFileStale = true;
    }
  }

  #write(requests: ReadonlyMap<string, KeptRequest>): void {
    const { platform, config } = this.#dependencies;
    const infos = [...requests.values()].map(({ info }) => info);
    writeRequests(platform.files, config.archiveDirectoryName, infos);
    this.all = requests;
    this.#isFileStale = false;
    this.#reserveSpace();
  }

  #reserveSpace(): void {
    const { platform, config, onError } = this.#dependencies;
    try {
      if (this.all.size > 0) {
        reserveSpace(platform.files, config.archiveDirectoryName);
      }
    } catch (error) {
      onError(toError(error)); // The requests themselves are stored.
    }
  }
}
