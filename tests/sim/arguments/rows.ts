// SPDX-License-Identifier: Apache-2.0
/** One instance of each public class, and a valid value for each parameter, beside a simulated member. */

import { ArchiveClient, ArchiveDirectory } from '@aeron/archive';
import { AeronArchive, PersistentSubscription, ReplayMerge } from '@aeron/archive/low-level';
import { type SimulatedStreams, simulateStreams } from '@aeron/archive/testing';
import { Aeron, AtomicBuffer, BufferClaim, ChannelUri, DriverDirectory, FragmentAssembler } from '@aeron/client';
import {
  BufferBuilder,
  ChannelUriStringBuilder,
  ControlledFragmentAssembler,
  DirectBufferVector,
  NoOpIdleStrategy,
} from '@aeron/client/low-level';
import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterTool,
  ConsensusModule,
  type ConsensusModuleControl,
} from '@aeron/cluster';
import { AeronCluster } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { requestAny, requestMatching } from '../../support/requests.ts';
import type { Row, ValidValues } from './sweep.ts';

export const IPC = 'aeron:ipc?term-length=64k';
const UDP = 'aeron:udp?endpoint=node0:7777';
const doNothing = (): undefined => undefined;

/** Runs what a test gives it inside an entry of the log, and echoes all other messages. */
class ProbedService implements ClusteredService {
  cluster!: Cluster;
  session!: ClientSession;
  task: (() => void) | undefined;
  readonly expiredIds: (number | bigint)[] = [];

  onStart(cluster: Cluster): void {
    this.cluster = cluster;
  }

  onSessionMessage(session: ClientSession | undefined, _: number, buffer: AtomicBuffer, at: number, length: number) {
    this.session = session ?? this.session;
    this.task?.();
    this.task = undefined;
    session?.send(buffer, at, length);
  }

  onTimerEvent(correlationId: number | bigint): void {
    this.expiredIds.push(correlationId);
  }
}

export type ArgumentFixture = Awaited<ReturnType<typeof openFixture>>;

export async function withFixture(script: (fixture: ArgumentFixture) => Promise<void>): Promise<void> {
  const options = { nodes: 1, service: () => new ProbedService() };
  const streams = await simulateStreams(async (given) => given);
  await simulate(options, async (simulated) => script(await openFixture(simulated, streams)));
}

/** A member has either a service or an extension, so the extension's control comes from a separate cluster. */
export async function withExtension(script: (row: Row) => void): Promise<void> {
  let instance: ConsensusModuleControl | undefined;
  const extension = {
    onStart(control: ConsensusModuleControl): void {
      instance = control;
    },
    onIngressMessage: () => false,
    onLogMessage: doNothing,
  };
  await simulate({ nodes: 1, service: [], module: () => ({ extension }) }, async () =>
    script({ instance: instance as object, values: { clusterSessionId: 1, message: new Uint8Array(32) } }),
  );
}

async function openFixture(simulated: SimulatedCluster<ProbedService>, simulatedStreams: SimulatedStreams) {
  const node = await simulated.awaitLeader();
  const { service } = node;
  const platform = simulated.world.platform('node0');
  const errors: Error[] = [];
  const errorHandler = (error: Error): void => void errors.push(error);
  const aeronDirectoryName = '/dev/shm/aeron';
  const aeron = await Aeron.connect({ aeronDirectoryName, platform, errorHandler });
  const archive = await ArchiveClient.connect({ aeron, errorHandler });
  const aeronArchive = await AeronArchive.connect({ aeron, errorHandler });
  const resuming = await archive.addRecordedPublication(IPC, 1010, { autoRecover: true });
  const { recordingId } = resuming.recording;
  const client = await simulated.connect();
  const ingressEndpoints = client.config.settings.ingressEndpoints as string;
  const clusterOptions = { aeron, errorHandler, ingressEndpoints, egressChannel: 'aeron:udp?endpoint=node0:0' };
  const aeronCluster = await AeronCluster.connect({ onMessage: doNothing }, clusterOptions);
  await requestAny(client, 'hello');

  const subscription = await aeron.addSubscription(IPC, 1);
  const exclusive = await aeron.addExclusivePublication(IPC, 1);
  const image = await subscription.waitForImage();
  const publication = await aeron.addPublication(IPC, 1);
  await exclusive.offerAsync('the first message');
  const iterator = subscription.messages({ copy: true });
  const message = (await iterator.next()).value;
  await iterator.return();
  await exclusive.offerAsync('a message that no bad poll may take');
  const claim = new BufferClaim();
  const claimed = await aeron.addExclusivePublication(IPC, 2);
  await aeron.addSubscription(IPC, 2);
  await simulated.until(() => claimed.tryClaim(32, claim) > 0);
  const counter = await aeron.addCounter(1001, 'label');
  const channels = { requestChannel: IPC, requestStreamId: 3, responseStreamId: 4 };
  const manual = await aeron.addSubscription('aeron:udp?control-mode=manual', 7);
  const merge = {
    session: aeronArchive.session,
    subscription: manual,
    replayChannel: `${UDP}|session-id=1`,
    startPosition: 0,
  };
  const destinations = { replayDestination: UDP, liveDestination: 'aeron:udp?endpoint=node0:7778' };
  const streams = { liveChannel: IPC, liveStreamId: 1010, replayChannel: IPC, replayStreamId: 11 };
  const buffer = AtomicBuffer.allocate(64);

  const values: ValidValues = {
    ...each(
      `streamId liveStreamId replayStreamId srcControlStreamId sessionId initialTermId termId registrationId
      correlationId clientId subscriptionId replicationId clusterSessionId recordCount subscriptionCount count
      fragmentLimit value delta expected proposed referenceId idOrHandler idOrAddress channelStatus channelStatusId
      deadline n share seed nowNs nowMs totalGaps maxSpins maxYields minParkPeriodNs maxParkPeriodNs decision result
      durationMs delayMs offsetMs initialRttNs channelTag entityTag tag groupTag minGroupSize requestKey
      limitCounterId`,
      1,
    ),
    ...each(
      `offset firstOffset secondOffset sourceOffset position startPosition newStartPosition limitPosition index
      fromRecordingId minRecordingId pseudoIndex from to termOffset rate lossRate limit`,
      0,
    ),
    ...each('length firstLength secondLength messageLength blockLengthLimit gapLength gapRadix maxBytes', 32),
    ...each('termLength termBufferLength segmentFileLength maxWindowLength', 65_536),
    ...each('recordingId srcRecordingId dstRecordingId feed', recordingId),
    ...each('channel replayChannel srcControlChannel liveChannel uri', IPC),
    ...each('label suffix reason name alias channelFragment key defaultValue text', 'text'),
    ...each('handler consumer delegate errorHandler program read open write act transform check', doNothing),
    ...each('print confirm promptToContinue script test onGap onRtt onWindow', doNothing),
    ...each('isForced isDryRun measureRtt tcpMode isTagged objectMode autoRecover extendLatest', true),
    waitForArchive: false,
    ...each('message first second buffer source metadata values', buffer),
    ...each('endpoint resolvedEndpoint address', 'node0:7777'),
    ...each('counters reader', aeron.countersReader),
    ...each('typeId expectedTypeId', 1001),
    ...each('messages parts vectors', [new DirectBufferVector(buffer)]),
    ...each('principals rules', []),
    ...channels,
    ...destinations,
    aeron,
    platform,
    subscription,
    publication: exclusive,
    image,
    claim: new BufferClaim(),
    counterId: counter.id,
    errorCounter: null,
    idleStrategy: new NoOpIdleStrategy(),
    agent: { roleName: 'agent', doWork: () => 0 },
    status: counter,
    listener: { onMessage: doNothing },
    destination: UDP,
    replaySessionId: 1n,
    time: new Date(0),
    timeout: '1s',
    mtuLength: 1408,
    media: 'udp',
    sourceLocation: 'LOCAL',
    target: 'VALID',
    checksum: 'crc32',
    path: '/data/file',
    directory: '/data/elsewhere',
    that: ChannelUri.parse(IPC),
    steps: [].values(),
    service: () => new ProbedService(),
    condition: () => true,
    registry: { registerMetric: doNothing, removeSingleMetric: doNothing },
    meter: each(
      'createObservableCounter createObservableGauge addBatchObservableCallback removeBatchObservableCallback',
      doNothing,
    ),
  };
  const request = { name: 'ArchiveIdRequest', fields: {} };
  const archiveValues = { 'request name': request.name, fields: {}, retention: { maxCount: 1000 } };
  const tool = { values: { checksum: 'crc32', directory: '/data/elsewhere' } };
  const metrics = { values: { source: aeron, countersReader: aeron.countersReader } };
  const rows: Readonly<Record<string, Row>> = {
    Aeron: { instance: aeron, values: { 'addSubjectSubscriber channels': IPC } },
    Publication: { instance: publication },
    ConcurrentPublication: { instance: publication },
    ExclusivePublication: { instance: exclusive },
    BufferClaim: {
      instance: claim,
      values: {
        length: 8,
        source: new Uint8Array(8),
        'putBigInt64 value': 1n,
        'putAscii value': 'a',
        'putUtf8 value': 'a',
      },
    },
    Subscription: { instance: subscription },
    Image: { instance: image },
    Message: { instance: message as object },
    MessageIterator: { instance: iterator },
    Counter: { instance: counter, values: { 'setBigInt value': 1n } },
    CountersReader: { instance: aeron.countersReader },
    Requester: { instance: await aeron.addRequester(channels) },
    SubjectPublisher: { instance: await aeron.addSubjectPublisher(IPC, 30), values: { subject: 'a' } },
    SubjectSubscriber: { instance: await aeron.addSubjectSubscriber(IPC, 30), values: { pattern: 'a' } },
    DriverDirectory: { instance: new DriverDirectory(aeronDirectoryName, { platform }) },
    ChannelUri: { instance: ChannelUri.parse(UDP), values: { value: 'text' } },
    ChannelUriStringBuilder: { instance: new ChannelUriStringBuilder() },
    DirectBufferVector: { instance: new DirectBufferVector() },
    BufferBuilder: { instance: new BufferBuilder() },
    FragmentAssembler: { instance: new FragmentAssembler(doNothing) },
    ControlledFragmentAssembler: { instance: new ControlledFragmentAssembler(() => 4) },
    createIdleStrategy: { values: { name: 'backoff' } },
    registerPrometheusMetrics: metrics,
    observeOpenTelemetryMetrics: metrics,

    ArchiveClient: { instance: archive, values: archiveValues },
    AeronArchive: { instance: aeronArchive, values: archiveValues },
    ArchiveSession: { instance: aeronArchive.session, values: request },
    ArchiveProxy: { instance: aeronArchive.session.proxy, values: { ...request, fields: { correlationId: 1 } } },
    AsyncConnect: { values: { config: archive.config } },
    RecordingEventsAdapter: { values: { listener: {} } },
    RecoveringPublication: { instance: resuming.publication },
    PersistentSubscription: {
      instance: PersistentSubscription.create({ archive: { aeron }, recordingId, ...streams }),
    },
    ReplayMerge: { instance: new ReplayMerge({ ...merge, ...destinations, recordingId }), values: merge },
    ...each('addChecksums changeState compact verify retain', tool),

    ClusterClient: { instance: client },
    AeronCluster: {
      instance: aeronCluster,
      values: { config: aeronCluster.config, session: { clusterSessionId: 1, image } },
    },
    Cluster: { instance: service.cluster },
    ClientSession: { instance: service.session },
    ServiceFiles: { instance: service.cluster.files, values: { parts: new Uint8Array(1) } },
    // The simulation assembles its module without this class. A call that is not rejected fails for lack of its fields.
    ConsensusModule: { instance: Object.create(ConsensusModule.prototype) },
    ClusterTool: { instance: new ClusterTool('/data/cluster', { platform }), values: { command: 'pid', args: 'text' } },
    ArchiveDirectory: {
      instance: ArchiveDirectory.open('/data/archive', { platform }),
      values: { path: '/data/archive' },
    },
    SimulatedStreams: { instance: simulatedStreams },
    SimulatedCluster: {
      instance: simulated,
      values: {
        ...each('from to victim node group', node),
        fault: 'pause',
        release: { service: () => new ProbedService() },
      },
    },
    SimulatedNode: { instance: node, values: { when: 1 } },
    NodeDisk: { instance: node.disk, values: each('bytes data', new Uint8Array(32)) },
  };

  /** Runs `task` inside an entry of the log. */
  const inEntry = async <T>(task: () => T): Promise<T> => {
    let result: T | undefined;
    service.task = () => {
      result = task();
    };
    await requestMatching(client, 'run', (response) => response.text() === 'run');
    return result as T;
  };

  return {
    simulated,
    aeron,
    archive,
    client,
    service,
    errors,
    rows,
    values,
    inEntry,
    /** All that a call could have changed. */
    effects: () => ({
      positions: [publication, exclusive, resuming.publication, image].map(({ position }) => position),
      // Each command to the driver and each request to the archive takes an id.
      correlationIdCount: aeron.nextCorrelationId() - idsTakenHere++,
      counter: counter.toString(),
      entryCount: simulated.entryCount,
      files: node.disk.files(),
      errors: [...errors, ...node.errors].map(String),
    }),
  };
}

let idsTakenHere = 0;

function each<T>(names: string, value: T): Record<string, T> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, value]));
}
