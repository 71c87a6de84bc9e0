// SPDX-License-Identifier: Apache-2.0
/** Our archive client, in this process. */
import type { RecordingDescriptor, RecordingSubscriptionDescriptor, ReplicationParams } from '@aeron/archive';
import {
  AeronArchive,
  PersistentSubscription,
  RecordingEventsAdapter,
  type RecordingEventsListener,
  RecordingPos,
  ReplayMerge,
} from '@aeron/archive/low-level';
import { consumeSequence } from '../../support/consume-sequence.ts';
import type { MessageSequence } from '../../support/interop-client.ts';
import type { NodeClient } from '../../support/node-client.ts';
import type {
  ArchiveOperations,
  MergeChannels,
  PersistentChannels,
  ReplayRange,
  ReplicationInfo,
  Source,
} from './archive-operations.ts';
import type { ArchiveAddress, ArchiveClientOptions } from './archive-users.ts';

const encoder = new TextEncoder();

export class NodeArchiveClient implements ArchiveOperations {
  readonly #archive: AeronArchive;
  readonly #client: NodeClient;
  readonly #address: ArchiveAddress;
  readonly #signals: string[] = [];
  readonly #laterErrors: string[] = [];
  readonly #merges = new Map<string, ReplayMerge>();
  readonly #persistents = new Map<string, { subscription: PersistentSubscription; events: string[] }>();

  private constructor(archive: AeronArchive, client: NodeClient, address: ArchiveAddress) {
    this.#archive = archive;
    this.#client = client;
    this.#address = address;
    archive.on('recordingSignal', ({ signal, recordingId, position }) =>
      this.#signals.push(`${signal} ${recordingId} ${position}`),
    );
    archive.on('requestError', ({ errorCode, message }) => this.#laterErrors.push(`errorCode=${errorCode} ${message}`));
  }

  static async connect(
    client: NodeClient,
    address: ArchiveAddress,
    { timeoutMs, requestStreamId, credentials, response }: ArchiveClientOptions,
  ): Promise<ArchiveOperations> {
    const { requestChannel, responseChannel } = address;
    const credentialsSupplier = {
      encodedCredentials: () => encoder.encode(credentials ?? ''),
      onChallenge: () => encoder.encode(response ?? ''),
    };
    const archive = await AeronArchive.connect({
      aeron: client.aeron,
      controlRequestChannel: requestChannel,
      controlResponseChannel: responseChannel,
      controlRequestStreamId: requestStreamId,
      messageTimeoutNs: timeoutMs === undefined ? undefined : `${timeoutMs}ms`,
      credentialsSupplier,
    });
    return new NodeArchiveClient(archive, client, address);
  }

  get controlSessionId(): number {
    return this.#archive.controlSessionId;
  }

  get archiveId(): bigint {
    return this.#archive.archiveId;
  }

  startRecording(channel: string, streamId: number, source: Source, autoStop?: boolean): Promise<number> {
    return this.#archive.startRecording(channel, streamId, source, autoStop);
  }

  extendRecording(
    recordingId: number,
    channel: string,
    streamId: number,
    source: Source,
    autoStop?: boolean,
  ): Promise<number> {
    return this.#archive.extendRecording(recordingId, channel, streamId, source, { autoStop });
  }

  stopRecording(channel: string, streamId: number): Promise<void> {
    return this.#archive.stopRecording(channel, streamId);
  }

  stopRecordingSubscription(subscriptionId: number): Promise<void> {
    return this.#archive.stopRecording(subscriptionId);
  }

  stopRecordingPublication(name: string): Promise<void> {
    return this.#archive.stopRecording(this.#client.publication(name));
  }

  tryStopRecording(channel: string, streamId: number): Promise<boolean> {
    return this.#archive.tryStopRecording(channel, streamId);
  }

  tryStopRecordingSubscription(subscriptionId: number): Promise<boolean> {
    return this.#archive.tryStopRecording(subscriptionId);
  }

  tryStopRecordingByIdentity(recordingId: number): Promise<boolean> {
    return this.#archive.tryStopRecordingByIdentity(recordingId);
  }

  async addRecordedPublication(name: string, channel: string, streamId: number): Promise<number> {
    const publication = await this.#archive.addRecordedPublication(channel, streamId);
    this.#client.publications.set(name, publication);
    return publication.sessionId;
  }

  async addRecordedExclusivePublication(name: string, channel: string, streamId: number): Promise<number> {
    const publication = await this.#archive.addRecordedExclusivePublication(channel, streamId);
    this.#client.publications.set(name, publication);
    return publication.sessionId;
  }

  startReplay(recordingId: number, channel: string, streamId: number, range?: ReplayRange): Promise<bigint> {
    if (range?.fileIoMaxLength !== undefined) {
      return this.#archive.startReplay(recordingId, channel, streamId, range);
    }
    const { position = AeronArchive.NULL_POSITION, length = AeronArchive.NULL_LENGTH } = range ?? {};
    return range?.boundingLimitCounterId === undefined
      ? this.#archive.startReplay(recordingId, position, length, channel, streamId)
      : this.#archive.startBoundedReplay(
          recordingId,
          position,
          length,
          range.boundingLimitCounterId,
          channel,
          streamId,
        );
  }

  async replay(
    name: string,
    recordingId: number,
    channel: string,
    streamId: number,
    range?: ReplayRange,
  ): Promise<void> {
    const { position = AeronArchive.NULL_POSITION, length = AeronArchive.NULL_LENGTH, ...more } = range ?? {};
    const { subscription } = await (Object.keys(more).length === 0
      ? this.#archive.replay(recordingId, position, length, channel, streamId)
      : this.#archive.replay(recordingId, channel, streamId, range));
    this.#client.subscriptions.set(name, subscription);
  }

  stopReplay(replaySessionId: bigint): Promise<void> {
    return this.#archive.stopReplay(replaySessionId);
  }

  stopAllReplays(recordingId: number): Promise<void> {
    return this.#archive.stopAllReplays(recordingId);
  }

  listRecordings(fromRecordingId: number, count: number): Promise<RecordingDescriptor[]> {
    return this.#archive.listRecordings(fromRecordingId, count);
  }

  listRecordingsForUri(
    fromRecordingId: number,
    count: number,
    channelFragment: string,
    streamId: number,
  ): Promise<RecordingDescriptor[]> {
    return this.#archive.listRecordingsForUri(fromRecordingId, count, channelFragment, streamId);
  }

  async listRecording(recordingId: number): Promise<RecordingDescriptor[]> {
    const found = await this.#archive.listRecording(recordingId);
    return found === undefined ? [] : [found];
  }

  listRecordingSubscriptions(
    pseudoIndex: number,
    count: number,
    channelFragment: string,
    streamId?: number,
  ): Promise<RecordingSubscriptionDescriptor[]> {
    return this.#archive.listRecordingSubscriptions(pseudoIndex, count, channelFragment, streamId);
  }

  findLastMatchingRecording(
    minRecordingId: number,
    channelFragment: string,
    streamId: number,
    sessionId: number,
  ): Promise<number> {
    return this.#archive.findLastMatchingRecording(minRecordingId, channelFragment, streamId, sessionId);
  }

  getStartPosition(recordingId: number): Promise<number> {
    return this.#archive.getStartPosition(recordingId);
  }

  getStopPosition(recordingId: number): Promise<number> {
    return this.#archive.getStopPosition(recordingId);
  }

  getRecordingPosition(recordingId: number): Promise<number> {
    return this.#archive.getRecordingPosition(recordingId);
  }

  getMaxRecordedPosition(recordingId: number): Promise<number> {
    return this.#archive.getMaxRecordedPosition(recordingId);
  }

  async recordingCounter(
    sessionId: number,
  ): Promise<{ counterId: number; recordingId: number; sourceIdentity: string }> {
    const { countersReader } = this.#client.aeron;
    const counterId = RecordingPos.findCounterIdBySession(countersReader, sessionId, this.archiveId);
    return {
      counterId,
      recordingId: RecordingPos.getRecordingId(countersReader, counterId),
      sourceIdentity: String(RecordingPos.getSourceIdentity(countersReader, counterId) ?? null),
    };
  }

  truncateRecording(recordingId: number, position: number): Promise<number> {
    return this.#archive.truncateRecording(recordingId, position);
  }

  purgeRecording(recordingId: number): Promise<number> {
    return this.#archive.purgeRecording(recordingId);
  }

  detachSegments(recordingId: number, newStartPosition: number): Promise<void> {
    return this.#archive.detachSegments(recordingId, newStartPosition);
  }

  deleteDetachedSegments(recordingId: number): Promise<number> {
    return this.#archive.deleteDetachedSegments(recordingId);
  }

  purgeSegments(recordingId: number, newStartPosition: number): Promise<number> {
    return this.#archive.purgeSegments(recordingId, newStartPosition);
  }

  attachSegments(recordingId: number): Promise<number> {
    return this.#archive.attachSegments(recordingId);
  }

  migrateSegments(srcRecordingId: number, dstRecordingId: number): Promise<number> {
    return this.#archive.migrateSegments(srcRecordingId, dstRecordingId);
  }

  updateChannel(recordingId: number, channel: string): Promise<void> {
    return this.#archive.updateChannel(recordingId, channel);
  }

  replicate(
    srcRecordingId: number,
    srcControlStreamId: number,
    srcControlChannel: string,
    { encodedCredentials, ...info }: ReplicationInfo = {},
  ): Promise<number> {
    const credentials = encodedCredentials === undefined ? undefined : encoder.encode(encodedCredentials);
    const params: ReplicationParams = { ...info, encodedCredentials: credentials };
    return this.#archive.replicate(srcRecordingId, srcControlStreamId, srcControlChannel, params);
  }

  stopReplication(replicationId: number): Promise<void> {
    return this.#archive.stopReplication(replicationId);
  }

  tryStopReplication(replicationId: number): Promise<boolean> {
    return this.#archive.tryStopReplication(replicationId);
  }

  async signals(): Promise<string[]> {
    return [...this.#signals];
  }

  async laterErrors(): Promise<string[]> {
    return [...this.#laterErrors];
  }

  async recordingEvents(name: string): Promise<string[]> {
    const events: string[] = [];
    const listener: RecordingEventsListener = {
      onStart: (event) => events.push(`start ${Object.values(event).join(' ')}`),
      onProgress: (event) => events.push(`progress ${Object.values(event).join(' ')}`),
      onStop: (event) => events.push(`stop ${Object.values(event).join(' ')}`),
    };
    const adapter = new RecordingEventsAdapter(listener, this.#client.subscription(name));
    while (adapter.poll() > 0) {}
    return events;
  }

  async openMerge(name: string, channels: MergeChannels, recordingId: number, startPosition: number): Promise<void> {
    const subscription = this.#client.subscription(name);
    const { session } = this.#archive;
    this.#merges.set(name, new ReplayMerge({ subscription, session, ...channels, recordingId, startPosition }));
  }

  async consumeMerge(name: string, run: MessageSequence, untilMerged: boolean): Promise<void> {
    const merge = found(this.#merges, name);
    await consumeSequence(run, merge, { fragmentLimit: 1, isComplete: () => !untilMerged || merge.isMerged });
  }

  async closeMerge(name: string): Promise<void> {
    found(this.#merges, name).close();
  }

  async openPersistent(
    name: string,
    channels: PersistentChannels,
    recordingId: number,
    startPosition: number,
  ): Promise<void> {
    const { requestChannel, responseChannel } = this.#address;
    const events: string[] = [];
    const subscription = PersistentSubscription.create({
      archive: {
        aeron: this.#client.aeron,
        controlRequestChannel: requestChannel,
        controlResponseChannel: responseChannel,
      },
      ...channels,
      recordingId,
      startPosition,
      listener: {
        onLiveJoined: () => events.push('joined'),
        onLiveLeft: () => events.push('left'),
        onError: (error) => events.push(`error ${error.message}`),
      },
    });
    this.#persistents.set(name, { subscription, events });
  }

  async consumePersistent(name: string, run: MessageSequence, untilLive: boolean): Promise<void> {
    const { subscription } = found(this.#persistents, name);
    const isComplete = (): boolean => {
      if (subscription.failureReason !== undefined) {
        throw subscription.failureReason;
      }
      return !untilLive || subscription.isLive;
    };
    await consumeSequence(run, subscription, { fragmentLimit: 1, isComplete });
  }

  async persistentEvents(name: string): Promise<string[]> {
    return found(this.#persistents, name).events;
  }

  async closePersistent(name: string): Promise<void> {
    found(this.#persistents, name).subscription.close();
  }

  close(): Promise<void> {
    return this.#archive.close();
  }
}

function found<T>(map: ReadonlyMap<string, T>, name: string): T {
  const value = map.get(name);
  if (value === undefined) {
    throw new Error(`no such name: ${name}`);
  }
  return value;
}
