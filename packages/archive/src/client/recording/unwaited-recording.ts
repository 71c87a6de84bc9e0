// SPDX-License-Identifier: Apache-2.0
/**
 * Records a publication that never waits for its archive. The archive subscribes with `latest=true`, which flow control
 * ignores. Each time a recording ends early, a new one starts at the stream's next message.
 */
import type { ExclusivePublication, Subscription } from '@aeron/client';
import { delay, requireKeptRange } from '@aeron/client/internal';
import { ChannelUri, DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { AeronError, Backoff, Expect, NULL_COUNTER_ID, pickWaitOptions, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { PREVIOUS_STOP_PARAMETER } from '../../common/recording-gap.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import {
  type AddedPublication,
  addPublicationToRecord,
  finalPosition,
  recordPublication,
  sessionChannelOf,
} from './recorded-publication.ts';
import type { RecordingEnd } from './start-recording.ts';

const MIN_RETRY_DELAY_MS = 20;
const MAX_RETRY_DELAY_MS = 500;

/** A part of a stream that was not recorded. */
export interface RecordingGap {
  /** The recording that ended at `fromPosition`. */
  readonly previousRecordingId: number;
  /** The recording that starts at `toPosition`. Undefined if the publication was closed first. */
  readonly recordingId: number | undefined;
  /** If the archive cannot tell where the previous recording ended, the last position that it acknowledged. */
  readonly fromPosition: number;
  /** The end of the gap. */
  readonly toPosition: number;
}

/** The options of a publication that never waits for its archive. */
export interface UnwaitedRecordingOptions {
  /**
   * If false, a slow, hung or restarting archive never delays the stream. The recording then ends, and a new one starts
   * as soon as possible. The archive must use this client's media driver. Default true.
   */
  readonly waitForArchive?: boolean | undefined;
  /** Receives each gap of such a publication. By default, the error handler gets NOT_RECORDED. */
  readonly onGap?: ((gap: RecordingGap) => void) | undefined;
}

export const UNWAITED_OPTIONS = { waitForArchive: Expect.boolean, onGap: Expect.function };

/** @throws AeronError INVALID_ARGUMENT if an option does not apply to the chosen kind of publication. */
export function isUnwaited(options: UnwaitedRecordingOptions): boolean {
  const { waitForArchive = true } = options;
  const otherNames = waitForArchive ? ['onGap'] : ['autoRecover', 'maxUnackedBytes', 'extendLatest'];
  const option = otherNames.find((name) => Reflect.get(options, name));
  if (option !== undefined) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`these options cannot be combined: option=${option} waitForArchive=${waitForArchive}`,
    );
  }
  return !waitForArchive;
}

/** Gets each recording, and returns its state, which the waits for positions update. */
type StartListener = (added: AddedPublication) => { readonly ackedPosition: number };

export class UnwaitedRecording {
  readonly #client: ArchiveAccess;
  readonly #publication: ExclusivePublication;
  readonly #onGap: UnwaitedRecordingOptions['onGap'];
  readonly #onStarted: StartListener;
  #acked = { ackedPosition: 0 };
  /** Keeps the publication connected while it has no other subscriber. It is never read. */
  #placeholder: Subscription | undefined;

  private constructor(
    client: ArchiveAccess,
    publication: ExclusivePublication,
    onGap: UnwaitedRecordingOptions['onGap'],
    onStarted: StartListener,
  ) {
    this.#client = client;
    this.#publication = publication;
    this.#onGap = onGap;
    this.#onStarted = onStarted;
  }

  /** Adds the publication, and resolves with its first recording. */
  static async add(
    client: ArchiveAccess,
    channel: string,
    streamId: number,
    options: ArchiveWaitOptions & UnwaitedRecordingOptions,
    onStarted: StartListener,
  ): Promise<AddedPublication> {
    const limits = pickWaitOptions(options);
    if (!(await client.awaitSession(limits)).sharesDriver) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`waitForArchive=${false} needs an archive that uses this client's media driver: channel=${channel}. Record on this machine, and replicate the recordings`,
      );
    }
    const publication = await addPublicationToRecord(client, channel, streamId, limits);
    const self = new UnwaitedRecording(client, publication, options.onGap, onStarted);
    try {
      const prefix = ChannelUri.parse(channel).isUdp ? 'aeron-spy:' : '';
      self.#placeholder = await client.aeron.addSubscription(`${prefix}${self.#channel()}`, streamId);
      const image = await self.#placeholder.waitForImage(limits);
      requireKeptRange(image);
      image.dataWatch.close();
      const added = await self.#record(undefined, limits);
      void self.#keepRecording(added);
      return added;
    } catch (error) {
      self.#placeholder?.close();
      publication.close();
      throw error;
    }
  }

  #channel(): ChannelUri {
    const uri = sessionChannelOf(this.#publication);
    uri.put('latest', 'true');
    for (const name of ['init-term-id', 'term-id', 'term-offset']) {
      uri.remove(name);
    }
    return uri;
  }

  async #record(previousStop: number | undefined, limits: ArchiveWaitOptions): Promise<AddedPublication> {
    const uri = this.#channel();
    if (previousStop !== undefined) {
      uri.put(PREVIOUS_STOP_PARAMETER, String(previousStop));
    }
    const added = await recordPublication(this.#client, this.#publication, uri, limits);
    const { subscriptionId } = added.recording;
    const counters = this.#client.aeron.countersReader;
    const id = counters.findByTypeIdAndRegistrationId(DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId, subscriptionId);
    if (id !== NULL_COUNTER_ID && !counters.getCounterLabel(id).includes('latest=true')) {
      await this.#client.tryStopRecording(subscriptionId, limits);
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`this archive would delay the stream despite waitForArchive=${false}. Use aeron-archive of this release`,
      );
    }
    this.#acked = this.#onStarted(added);
    return added;
  }

  async #keepRecording(first: AddedPublication): Promise<void> {
    for (let added: AddedPublication | undefined = first; added !== undefined;) {
      added = await this.#resume(added, await added.ended);
    }
    this.#placeholder?.close();
  }

  /** @returns the next recording, or undefined once the publication is closed. */
  async #resume({ recording }: AddedPublication, end: RecordingEnd): Promise<AddedPublication | undefined> {
    const { config } = this.#client;
    const previousRecordingId = recording.recordingId;
    const acked = this.#acked;
    let { stopPosition } = end;
    let hasAsked = false;
    let next: AddedPublication | undefined;
    let reportedCode: string | undefined;
    if (!this.#publication.isClosed) {
      const text = withFields`recording was interrupted, and the stream continues without it until it resumes: recordingId=${previousRecordingId}: ${end.cause.message}`;
      config.errorHandler(new AeronError('RECORDING_INTERRUPTED', text, { cause: end.cause }));
    }
    const backoff = new Backoff(MIN_RETRY_DELAY_MS, MAX_RETRY_DELAY_MS);
    while (next === undefined && !this.#publication.isClosed) {
      try {
        await this.#client.awaitSession({ timeoutMs: MAX_RETRY_DELAY_MS });
        stopPosition ??= await this.#stopPositionOf(previousRecordingId, acked.ackedPosition);
        next = hasAsked ? await this.#stopUnnoticedRecording(previousRecordingId) : undefined;
        if (next === undefined && stopPosition !== undefined) {
          hasAsked = true;
          next = await this.#record(stopPosition, {});
        }
      } catch (error) {
        // The client itself reports a lost connection. Other causes, such as a full disk, are reported once each.
        if (error instanceof ArchiveError && error.errorCode !== reportedCode) {
          reportedCode = error.errorCode;
          config.errorHandler(error);
        }
      }
      if (next === undefined) {
        await delay(config.platform.scheduler, backoff.next());
      }
    }
    this.#report({
      previousRecordingId,
      recordingId: next?.recording.recordingId,
      fromPosition: stopPosition ?? acked.ackedPosition,
      toPosition: next?.recording.position ?? finalPosition(this.#publication),
    });
    return next;
  }

  /** The archive can start a recording after its request has timed out. Nothing would signal the end of that one. */
  async #stopUnnoticedRecording(previousRecordingId: number): Promise<AddedPublication | undefined> {
    const publication = this.#publication;
    const { streamId, sessionId } = publication;
    const recordingId = await this.#client.findLastMatchingRecording(previousRecordingId + 1, '', streamId, sessionId);
    const descriptor = recordingId < 0 ? undefined : await this.#client.listRecording(recordingId);
    if (descriptor === undefined) {
      return undefined;
    }
    await this.#client.tryStopRecordingByIdentity(recordingId);
    const recording = { recordingId, subscriptionId: -1, position: descriptor.startPosition };
    const cause = new AeronError('TIMEOUT', 'the archive started the recording after the request had timed out');
    const added = { publication, recording, ended: Promise.resolve({ cause }) };
    this.#acked = this.#onStarted(added);
    return added;
  }

  /** @returns undefined while the recording is active, as it is if only the control session was lost. */
  async #stopPositionOf(recordingId: number, ackedPosition: number): Promise<number | undefined> {
    const { stopPosition = ackedPosition } = (await this.#client.listRecording(recordingId)) ?? {};
    return stopPosition < 0 ? undefined : stopPosition;
  }

  #report(gap: RecordingGap): void {
    const { errorHandler } = this.#client.config;
    const { previousRecordingId, recordingId = 'none', fromPosition, toPosition } = gap;
    if (toPosition <= fromPosition) {
      return;
    }
    if (this.#onGap === undefined) {
      const details = withFields`previousRecordingId=${previousRecordingId} recordingId=${recordingId} fromPosition=${fromPosition} toPosition=${toPosition}`;
      errorHandler(new AeronError('NOT_RECORDED', withFields`a part of the stream was not recorded: ${details}`));
    } else {
      Promise.resolve(gap).then(this.#onGap).catch(errorHandler);
    }
  }
}
