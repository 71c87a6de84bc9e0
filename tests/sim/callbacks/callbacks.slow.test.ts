// SPDX-License-Identifier: Apache-2.0
/** What a callback returns by accident is no command. See docs/internals/transport.md#callbacks. */

import { ArchiveClient } from '@aeron/archive';
import { PersistentSubscription } from '@aeron/archive/low-level';
import { AERON_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import * as client from '@aeron/client/internal';
import { type ClientSession, type Cluster, ClusterBackup, ClusterClient, type ClusteredService } from '@aeron/cluster';
import { AeronCluster } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import {
  NewLeadershipTermEventFlyweight,
  SessionCloseEventFlyweight,
  SessionOpenEventFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AgentInvoker, AtomicBuffer } from '@aeron/core/internal';
import { declaredVersions } from '../../../packages/cluster/src/config/snapshot-versions.ts';
import { acceptsAppVersion } from '../../../packages/cluster/src/config/versions.ts';
import { ExtensionHost } from '../../../packages/cluster/src/module/base/extension-host.ts';
import { MarkerRequests } from '../../../packages/cluster/src/module/base/marker-requests.ts';
import { ServiceCallbacks } from '../../../packages/cluster/src/service/service-callbacks.ts';
import { HANDLES_ENTRY } from '../../../packages/cluster/src/service/service-observer.ts';
import { checkClusterClock } from '../../../packages/cluster/src/state/supplied-clock.ts';
import { ScriptedMember } from '../../../packages/cluster/src/testing/scripted-peers.ts';
import { readSamples } from '../../../packages/codecs/src/metrics/counter-samples.ts';
import { apiLines, methodsOf } from '../../support/api-reports.ts';
import { requestAny } from '../../support/requests.ts';

const LINES = apiLines(/^(client|driver|archive|cluster)(?!-testing)/);
const REJECTION = 'must be synchronous';
/** An unhandled rejection would fail the test. */
const rejecting = (async () => {
  throw new Error('too late');
}) as never as () => never;

/** Each callback of the API, by what happens to its result. An interface counts as one. */
const CALLBACKS = {
  'a promise is rejected, as the tests below show': `
    Agent AppVersionValidator BlockHandler ChannelUri.transformAlias Checksum ClaimWriter Cluster.asQuery
    ClusterClock ClusterConnectOptions.correlationIdOf ClusteredService
    ClusteredService.minReaderVersion
    CongestionControlSupplier ConsensusModuleExtension ControlledFragmentHandler CounterFilter CredentialsSupplier
    DriverDirectory.readCounters DriverSuppliers.receiveEndpointLoss DriverSuppliers.sendEndpointLoss EgressListener
    FlowControlSupplier FragmentHandler NameResolverSupplier RawBlockHandler ReservedValueSupplier`,
  'isApproved rejects all but true': 'AuthorisationService TerminationValidator',
  'a promise is awaited': `
    AeronRunCallback ArchiveToolContext.promptToContinue ArchiveToolContext.confirm Authenticator ConsumeOptions.loadCheckpoint
    ArchiveToolContext.drain RequestHandler SubjectCallbacks.onCaughtUp SubjectCallbacks.onGap WritablePublication
    openOnce`,
  'it is told of something, and its result is not read': `
    Aeron.addCloseHandler Aeron.printCounters Aeron.removeCloseHandler ArchiveRequestOptions.onDone
    ArchiveSessionListener ArchiveToolContext.print ArchiveToolContext.printProgress AvailableCounterHandler
    AvailableImageHandler ChannelUri.forEachParameter ClientDependencies.closeHandler ClusterRequestOptions.onSent
    ClusterToolDependencies.print ClusterToolDependencies.printError ClusterToolDependencies.printProgress
    CounterConsumer CounterMetadataConsumer CubicOptions.onRtt CubicOptions.onWindow DriverActivityOptions.log
    DriverDependencies.onTerminationRequested ErrorHandler FlowControlListener FollowListener Logger
    PublicationErrorFrameHandler RecordingEventsListener RequestObserver.onDisconnected RequestObserver.onAsyncError
    RequestObserver.onSignal Subscription.forEachImage UnavailableCounterHandler UnavailableImageHandler
    UnwaitedRecordingOptions.onGap`,
  'it is a part of a duty cycle, and is trusted like our own': `
    CongestionControl FlowControl IdleStrategy LossGenerator NameResolution NameResolver NameResolverAgent`,
  'we or another library implement it': `
    ChannelUriStringBuilder ConsensusModuleControl CountersSource.readCounters ImageSubscription OpenOnce
    OpenTelemetryMeter PrometheusRegistry SessionProxy observeOpenTelemetryMetrics registerPrometheusMetrics`,
};

describe('in the API reports', () => {
  it('each callback has a row', () => {
    const found = LINES.flatMap(({ kind, owner, member, isMethod, text }) => {
      if (kind === 'interface' && isMethod) {
        return [owner];
      }
      return kind !== 'const' && text.includes('=>') ? [member === undefined ? owner : `${owner}.${member}`] : [];
    });
    expect(new Set(found)).toEqual(new Set(Object.values(CALLBACKS).join(' ').trim().split(/\s+/)));
  });

  it('only what is named controlled takes an action', () => {
    const lines = LINES.filter(({ text }) => /ControlledAction|ControlledFragmentHandler/.test(text));
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.filter(({ owner, member }) => !/controlled/i.test(`${owner}.${member}`))).toEqual([]);
  });

  it('no property is an iterator, and the only iterable one is tested below', () => {
    const lines = apiLines().filter(
      ({ member, isMethod, text }) => member !== undefined && !isMethod && /: (Async)?(Itera|Generator)\w*</.test(text),
    );
    expect(lines.map(({ owner, member }) => `${owner}.${member}`)).toEqual(['Cluster.sessions']);
  });
});

describe('a poll', () => {
  const polls = LINES.filter(
    ({ kind, isMethod, text }) => kind === 'class' && isMethod && /\(\w+: \w*(Fragment|Block)Handler\b/.test(text),
  );

  it('of each class rejects an async handler, and reads nothing', async () => {
    const fixture = await ArchiveFixture.open();
    const aeron = fixture.connect();
    const subscription = await fixture.settle(aeron.addSubscription('aeron:ipc', 1));
    const publication = await fixture.settle(aeron.addPublication('aeron:ipc', 1));
    await fixture.settle(publication.offerAsync('x'));
    await fixture.until(() => subscription.isConnected);
    const persistent = PersistentSubscription.create({
      archive: { aeron },
      recordingId: 0,
      liveChannel: 'aeron:ipc',
      liveStreamId: 1,
      replayChannel: 'aeron:ipc',
      replayStreamId: 2,
    });
    const [image] = subscription.images;
    // A merge passes its handler to the poll of its image.
    const targets = {
      Image: image,
      Subscription: subscription,
      PersistentSubscription: persistent,
      ReplayMerge: image,
    };
    for (const { owner, member } of polls) {
      const target = Reflect.get(targets, owner);
      const call = () =>
        member === 'constructor'
          ? Reflect.construct(Reflect.get(client, owner), [rejecting])
          : target[member as string](rejecting, ...(member === 'startPolling' ? [] : [1024, 1024]));
      expect(call).toThrow(REJECTION);
    }
    expect([polls.length > 10, image?.position]).toEqual([true, 0]);
  });

  it.each([
    ['pollEgress', 'abc'],
    ['controlledPollEgress', 'aabc'],
  ] as const)('%s of a listener that returns the result of push delivers %s', async (method, expected) => {
    const fixture = await ArchiveFixture.open();
    const member = await ScriptedMember.open(fixture, 0);
    const inbox: string[] = [];
    const foreign: number[] = [];
    const connecting = AeronCluster.connect(
      {
        onMessage: (_id, _time, buffer, offset, length) => inbox.push(buffer.getUtf8(offset, length)),
        onForeignMessage: () => foreign.push(0),
      },
      { aeron: fixture.connect(), ingressEndpoints: `0=${member.endpoint}` },
    );
    await member.respond((await member.awaitConnectRequest()).correlationId, 'OK');
    const session = await fixture.settle(connecting);
    await member.sendBytes([new Uint8Array(8)]);
    for (const text of 'abc') {
      await member.message(text);
    }
    await fixture.until(() => session[method]() >= 0 && inbox.includes('c'));
    expect([inbox.join(''), foreign.length]).toEqual([expected, expected.length - 2]);
  });
});

describe('a promise is rejected', () => {
  let fixture: ArchiveFixture;

  beforeAll(async () => {
    fixture = await ArchiveFixture.open();
  });

  const agentWith = (name: string) => () => {
    const invoker = new AgentInvoker({
      agent: { roleName: 'test', doWork: () => 0, [name]: rejecting },
      errorHandler: (error) => {
        throw error;
      },
    });
    invoker.start();
    invoker.invoke();
    invoker.close();
  };
  const credentials = (name: string) => ({ credentialsSupplier: { ...client.NULL_CREDENTIALS, [name]: rejecting } });
  const driverWith = (name: string) => () =>
    new ArchiveFixture(fixture.world, {
      aeronDirectoryName: '/dev/shm/other',
      suppliers: { [name]: rejecting },
    }).startDriver();
  const suppliers = LINES.filter(({ owner, member }) => owner === 'DriverSuppliers' && member !== undefined);
  type Row = [name: string, act: () => unknown];

  it.each<Row>([
    ...methodsOf('Agent').map((name): Row => [name, agentWith(name)]),
    ...suppliers.map(({ member = '' }): Row => [member, driverWith(member)]),
    ...methodsOf('CredentialsSupplier').flatMap((name): Row[] => [
      [name, () => ArchiveClient.connect({ aeron: fixture.connect(), ...credentials(name) })],
      [name, () => ClusterClient.connect({ aeron: fixture.connect(), ...credentials(name) })],
      [name, () => ClusterBackup.launch({ platform: fixture.platform(), ...credentials(name) })],
    ]),
    ['onMessage', () => AeronCluster.connect({ onMessage: rejecting })],
    ['onForeignMessage', () => AeronCluster.connect({ onMessage() {}, onForeignMessage: rejecting })],
    ['checksum', () => fixture.startOtherArchive({ checksum: rejecting })],
    ['transform', () => client.ChannelUri.transformAlias('aeron:ipc', rejecting)],
    ['time', () => checkClusterClock({ time: rejecting })],
    ['minReaderVersion', () => declaredVersions(1, { minReaderVersion: rejecting })],
    ['appVersionValidator', () => acceptsAppVersion({ appVersion: 1, appVersionValidator: rejecting } as never, 1)],
    ['filter', () => readSamples(fixture.connect(), new Map() as never, rejecting)],
    [
      'read',
      () => new client.DriverDirectory(AERON_DIRECTORY, { platform: fixture.platform() }).readCounters(rejecting),
    ],
  ])('from %s', async (name, act) => {
    await expect(fixture.settle((async () => act())())).rejects.toThrow(`${name} ${REJECTION}`);
  });

  it('from the supplier of a reserved value, whose message is dropped', async () => {
    const aeron = fixture.connect();
    const subscription = await fixture.settle(aeron.addSubscription('aeron:ipc', 1));
    const publication = await fixture.settle(aeron.addPublication('aeron:ipc', 1));
    await fixture.settle(publication.waitForSubscriber());
    expect(() => publication.offer('x', rejecting)).toThrow(`supplier ${REJECTION}`);
    expect(subscription.poll(() => {}, 1)).toBe(0);
  });

  // A service is called only through `attempt`, except by the two callbacks whose results the container awaits.
  it.each(
    methodsOf('ClusteredService').filter((name) => !['onStart', 'onTakeSnapshot', 'onSkippedMessage'].includes(name)),
  )('from %s of a service', (name) => {
    const reports: unknown[] = [];
    const callbacks = new ServiceCallbacks({
      ioObserver: { onFailure: () => false },
      failures: { report: (_: string, error: Error) => reports.push(error.message) },
    } as never);
    expect(HANDLES_ENTRY).toHaveProperty(name);
    expect(callbacks.attempt(name as never, () => Promise.resolve(true))).toBeUndefined();
    expect(callbacks.attempt(name as never, async function* () {})).toBeUndefined();
    expect(reports).toEqual([1, 2].map(() => expect.stringContaining(`${name} ${REJECTION}`)));
  });

  it.each(methodsOf('ConsensusModuleExtension'))('from %s of an extension', async (name) => {
    const aeron = fixture.connect();
    const onError = (error: Error) => {
      throw error;
    };
    const config = { archiveControlChannel: 'aeron:ipc', archiveControlStreamId: 10 };
    const extension = { onIngressMessage: () => true, onLogMessage() {}, [name]: rejecting };
    const host = new ExtensionHost(extension, { aeron, config, onError, platform: aeron.platform } as never);
    const own = { config: { settings: { clientName: 'test', controlResponseStreamId: 20 } } };
    const connecting = host.connectArchive(own as never);
    await fixture.until(() => connecting.next().done === true);
    const header = new client.Header(0, 16);
    header.buffer = AtomicBuffer.allocate(32);
    header.buffer.putUint8(5, 0xc0);
    const buffer = AtomicBuffer.allocate(128);
    expect(() => {
      host.start({} as never, new MarkerRequests());
      host.onIngressMessage(buffer, 0, 8, header);
      host.onLogFragment(buffer, 0, 8, header);
      for (const Entry of [SessionOpenEventFlyweight, SessionCloseEventFlyweight, NewLeadershipTermEventFlyweight]) {
        new Entry().wrapAndApplyHeader(buffer, 0);
        host.onLogFragment(buffer, 0, buffer.capacity, header);
      }
      host.onEffect({ type: 'electionCompleted', role: 'LEADER' } as never);
      host.onEffect({ type: 'closeLog', commitPosition: 0 } as never);
      host.work(0, { electionState: 'CLOSED', commitPosition: 0 } as never, () => {});
      host.slowWork(0);
      host.takeSnapshot();
      host.close();
    }).toThrow(`${name} ${REJECTION}`);
  });
});

describe('a service', () => {
  type Act = (cluster: Cluster, session: ClientSession | undefined) => unknown;

  /** Runs a member whose service passes each message to `acts.shift()`, and then responds to it. */
  function withService(acts: Act[], script: (cluster: SimulatedCluster) => Promise<unknown>): Promise<unknown> {
    const service = (): ClusteredService => {
      let cluster: Cluster;
      return {
        onStart(given) {
          cluster = given;
        },
        onSessionMessage(session) {
          try {
            acts.shift()?.(cluster, session);
            session?.send('done');
          } catch (error) {
            session?.send((error as Error).message);
          }
        },
        onTakeSnapshot: () => [],
      };
    };
    return simulate({ service, nodes: 1, allowsServiceErrors: true }, script);
  }

  const ask = async (asker: ClusterClient): Promise<string> => (await requestAny(asker, 'go')).text();
  const errorsOf = ({ nodes }: SimulatedCluster): string => String(nodes[0]?.errors);

  it('is notified that steps and writers must be synchronous, and continues', () => {
    function* waiting() {
      yield Promise.resolve();
    }
    const acts: Act[] = [
      (cluster) => cluster.continueEntry((async function* () {})() as never),
      (cluster) => cluster.continueEntry(waiting as never),
      (cluster) => cluster.claim(1, rejecting),
      (_, session) => session?.claim(1, rejecting),
      (cluster) => cluster.continueEntry(waiting()),
      (cluster) => cluster.asQuery(rejecting),
    ];
    return withService(acts, async (cluster) => {
      const asker = await cluster.connect();
      for (const text of [
        'steps must be',
        'steps must be',
        `write ${REJECTION}`,
        `write ${REJECTION}`,
        'done',
        'done',
        'done',
      ]) {
        expect(await ask(asker)).toContain(text);
      }
      expect(errorsOf(cluster)).toMatch(/a step must be synchronous.*onQuery must be synchronous/s);
    });
  });

  it('can read its sessions twice, and close one that has gone', () => {
    let kept: Iterable<{ readonly id: number }> = [];
    const seen: number[][] = [];
    const read = () => seen.push(Array.from(kept, ({ id }) => id));
    const acts: Act[] = [
      (cluster) => {
        kept = cluster.sessions;
        read();
        read();
      },
      (cluster) => {
        cluster.closeSession(1);
        read();
      },
    ];
    return withService(acts, async (cluster) => {
      const [first, second] = [await cluster.connect(), await cluster.connect()];
      await ask(first);
      await first.close();
      await cluster.until(() => [...kept].length === 1);
      expect([await ask(second), seen]).toEqual(['done', [[1, 2], [1, 2], [2]]]);
    });
  });

  it("a client's correlationIdOf can't accept a response with a promise", () =>
    withService([], async (cluster) => {
      const errors: string[] = [];
      const asker = await cluster.connect({
        correlationIdOf: rejecting,
        errorHandler: ({ message }) => errors.push(message),
      });
      await expect(asker.request('go', 1, { timeoutMs: 100 })).rejects.toThrow();
      expect(errors).toContainEqual(expect.stringContaining(`correlationIdOf ${REJECTION}`));
    }));
});
