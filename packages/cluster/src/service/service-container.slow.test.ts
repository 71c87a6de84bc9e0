// SPDX-License-Identifier: Apache-2.0
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { FragmentAssembler, type Header } from '@aeron/client';
import { AgentTerminationError, type AtomicBuffer } from '@aeron/core';
import { testLogger } from '@aeron/core/internal-testing';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { findClusterCounter } from '../status/cluster-counter-details.ts';
import { ScriptedModule } from '../testing/scripted-peers.ts';
import type { ClientSession } from './client-session.ts';
import type { Cluster } from './cluster.ts';
import type { ClusteredService, SnapshotMessages } from './clustered-service.ts';
import { ClusteredServiceContainer } from './service-container.ts';

/** Records the messages that it receives, and executes them as commands. */
class ListService implements ClusteredService {
  list: string[] = [];
  readonly events: string[] = [];
  cluster: Cluster | undefined;

  async onStart(cluster: Cluster, snapshot: SnapshotMessages | undefined): Promise<void> {
    this.cluster = cluster;
    for await (const message of snapshot ?? []) {
      this.list.push(message.text());
    }
  }

  onSessionMessage(
    _session: ClientSession | undefined,
    _timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    _header: Header,
  ): void {
    const text = Buffer.from(buffer.bytes.subarray(offset, offset + length)).toString();
    this.list.push(text);
    this.onText(text);
  }

  onText(_text: string): void {}

  onRoleChange(role: string): void {
    this.events.push(`role ${role}`);
  }

  onTerminate(): void {
    this.events.push('terminate');
  }

  onTakeSnapshot(): Iterable<string> {
    return this.list;
  }
}

describe('a service container', () => {
  let fixture: ArchiveFixture;
  let errors: string[];
  let reported: Error[];

  beforeEach(async () => {
    fixture = await ArchiveFixture.open();
    errors = [];
    reported = [];
  });

  const launch = async (service: ClusteredService): Promise<ClusteredServiceContainer> => {
    const container = await fixture.settle(
      ClusteredServiceContainer.launch({
        service,
        aeronDirectoryName: fixture.archive.config.aeronDirectoryName,
        clusterDirectoryName: '/data/cluster',
        callingThread: 'invoked',
        platform: fixture.platform(),
        environment: {},
        egressQueueBytes: 2000,
        logger: testLogger(),
        errorHandler: (error) => {
          errors.push(error.message);
          reported.push(error);
        },
      }),
    );
    fixture.invoke(container.invoker);
    return container;
  };

  const joined = async (service: ClusteredService): Promise<ScriptedModule> => {
    const module = await ScriptedModule.open(fixture);
    await launch(service);
    expect(await module.awaitAck(0)).toMatchObject({ logPosition: 0, serviceId: 0 });
    await module.openLog();
    expect(await module.awaitAck(1)).toMatchObject({ ackId: 1, logPosition: 0, relevantId: -1 });
    return module;
  };

  it('handles what is committed, and nothing else', async () => {
    const service = new ListService();
    const module = await joined(service);
    const position = module.message(1, 'one');
    module.message(1, 'two');
    module.commit(position);
    await module.until(() => service.list.length === 1);
    await fixture.throughout(100, () => expect(service.list).toEqual(['one']));
    expect(service.cluster).toMatchObject({ logPosition: position, time: module.time - 1, role: 'LEADER' });
    module.commit();
    await module.until(() => service.list.length === 2);
  });

  it('gives the service and its response all digits of a timestamp in nanoseconds', async () => {
    const timestamp = 1_800_000_000_123_456_789n;
    const service = new ListService();
    const module = await joined(service);
    const cluster = service.cluster as Cluster;
    module.openSession(3, 'aeron:ipc');
    service.onText = () => cluster.session(3)?.send(String(cluster.timeExact));
    module.commit(
      module.append('SessionMessageHeader', { leadershipTermId: 0, clusterSessionId: 3, timestamp }, 'now'),
    );
    const egress = await fixture.settle(cluster.aeron.addSubscription('aeron:ipc', 102));
    const found: bigint[] = [];
    const onFragment = (buffer: AtomicBuffer, offset: number, length: number): void => {
      const start = offset + SESSION_HEADER_LENGTH;
      found.push(buffer.getBigInt64(start - 8), BigInt(buffer.getAscii(start, length - SESSION_HEADER_LENGTH)));
    };
    await module.until(() => egress.poll(onFragment, 1) > 0);
    expect(() => cluster.time).toThrow('timeExact');
    expect(found).toEqual([timestamp, timestamp]);
  });

  it('acknowledges each request to join a log, also one that was replaced immediately', async () => {
    const module = await joined(new ListService());
    module.join({ logSessionId: 99 }); // this log does not exist
    module.join();
    expect(await module.awaitAck(3)).toMatchObject({ ackId: 3 });
    await fixture.throughout(100, () => {
      expect(module.acks).toHaveLength(4);
      expect(errors).toEqual([]);
    });
  });

  it('sends every request in order, however slow the consensus module is', async () => {
    const service = new ListService();
    const module = await joined(service);
    const long = 'x'.repeat(5000);
    service.onText = (text) => {
      for (let i = 0; i < 10; i++) {
        service.cluster?.offer(`${text} ${i} ${long}`);
      }
      service.cluster?.scheduleTimer(7, 5000);
    };
    module.isReading = false;
    for (let i = 0; i < 5; i++) {
      module.message(1, `m${i}`);
    }
    module.commit();
    await fixture.throughout(500, () => expect(service.list.length).toBeLessThan(5));
    module.isReading = true;
    await module.until(() => module.requests.length === 55);
    const expected = [0, 1, 2, 3, 4].flatMap((m) => [
      ...Array.from({ length: 10 }, (_, i) => `m${m} ${i} ${long}`),
      'schedule 7 5000',
    ]);
    expect(module.requests).toEqual(expected);
  });

  it('reads from the archive what the lost leader has not sent any more', async () => {
    const service = new ListService();
    const module = await joined(service);
    module.commit(module.message(1, 'one'));
    await module.until(() => service.list.length === 1);
    module.message(1, 'two');
    module.message(1, 'three');
    await fixture.advance(50); // the archive stores it
    module.revokeLog();
    await fixture.until(() => service.events.includes('role FOLLOWER'));
    expect(service.list).toEqual(['one']);
    await module.openLog({ role: 0 });
    const { logPosition } = module;
    module.commit();
    expect(await module.awaitAck(2)).toMatchObject({ logPosition });
    expect(service.list).toEqual(['one', 'two', 'three']);
    module.message(1, 'four');
    module.commit();
    await module.until(() => service.list.length === 4);
    expect(service.events).toEqual(['role LEADER', 'role FOLLOWER']);
  });

  it('applies a message whose first fragment was committed under the lost leader', async () => {
    const service = new ListService();
    const module = await joined(service);
    const long = 'x'.repeat(3000);
    module.message(1, long);
    module.commit(fixture.driver.config.ipcMtuLength);
    await fixture.advance(50);
    module.revokeLog();
    await fixture.until(() => service.events.includes('role FOLLOWER'));
    await module.openLog({ role: 0 });
    module.commit();
    await module.awaitAck(2);
    expect(service.list).toEqual([long]);
  });

  it.each(['catches up', 'changes its role'])(
    'applies nothing after the service has terminated the node while it %s',
    async (moment) => {
      const service = new ListService();
      const module = await joined(service);
      module.message(1, 'one');
      module.message(1, 'two');
      await fixture.advance(50);
      module.revokeLog();
      await fixture.until(() => service.events.includes('role FOLLOWER'));
      service[moment === 'catches up' ? 'onText' : 'onRoleChange'] = () => {
        throw new AgentTerminationError('a bug');
      };
      await module.openLog();
      module.commit();
      await module.until(() => service.events.includes('terminate'));
      expect(service.list).toEqual(moment === 'catches up' ? ['one'] : ['one', 'two']);
    },
  );

  it('does no background work before the service has started', async () => {
    const doBackgroundWork = jest.fn(() => 0);
    await launch({ onSessionMessage: () => undefined, doBackgroundWork });
    await fixture.throughout(10, () => expect(doBackgroundWork).not.toHaveBeenCalled());
  });

  it('offers the same bytes, and rejects the same messages, with and without back pressure', async () => {
    const service = new ListService();
    const module = await joined(service);
    service.onText = () => {
      for (let i = 0; i < 40; i++) {
        service.cluster?.offer(Buffer.from('skipped rest'), 8);
        service.cluster?.claim(5, (buffer, offset) => buffer.bytes.set(Buffer.from('claim'), offset));
        service.cluster?.offer('x'.repeat(5000));
        expect(() => service.cluster?.offer(new Uint8Array(20_000))).toThrow('maxMessageLength');
        expect(() => service.cluster?.claim(1, () => service.cluster?.claim(1, () => {}))).toThrow(
          expect.objectContaining({
            code: 'CLUSTER_CALL_NOT_ALLOWED',
            message: expect.stringContaining('while another claim is open'),
          }),
        );
      }
    };
    module.commit(module.message(1, 'go'));
    await module.until(() => module.requests.length === 120);
    expect(module.requests.map((text) => text.slice(0, 5)).join('')).toBe('restclaimxxxxx'.repeat(40));
  });

  it('sends claimed messages in order, whether they wait, fit a frame or fail', async () => {
    const service = new ListService();
    const module = await joined(service);
    module.openSession(3, 'aeron:ipc');
    service.onText = (text) => {
      const session = service.cluster?.session(3);
      expect(() => session?.claim(8, () => session.claim(1, () => {}))).toThrow(
        expect.objectContaining({
          code: 'CLUSTER_CALL_NOT_ALLOWED',
          message: expect.stringContaining('while another claim is open'),
        }),
      );
      session?.claim(text.length + 1, (buffer, offset) => buffer.bytes.set(Buffer.from(text), offset));
    };
    const texts = ['waits', 'waits too', 'w', 'in place', 'x'.repeat(1900)];
    for (const text of texts.slice(0, 3)) {
      module.commit(module.message(3, text));
    }
    await module.until(() => service.list.length === 3);
    const cluster = service.cluster as Cluster;
    const egress = await fixture.settle(
      cluster.aeron.addSubscription('aeron:ipc', cluster.session(3)?.responseStreamId ?? 0),
    );
    const received: string[] = [];
    const { onFragment } = new FragmentAssembler((buffer, offset, length) => {
      received.push(buffer.getAscii(offset + SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH));
    });
    await module.until(() => egress.poll(onFragment, 10) === 0 && received.length === 3);
    for (const text of texts.slice(3)) {
      module.commit(module.message(3, text));
    }
    await module.until(() => egress.poll(onFragment, 10) === 0 && received.length === texts.length);
    expect(received).toEqual(texts.map((text) => `${text}\0`));
  });

  it('waits for the next request if the log has continued before the service has joined it', async () => {
    const service = new ListService();
    const module = await joined(service);
    const { logPosition } = module;
    module.commit(module.message(1, 'one'));
    await module.until(() => service.list.length === 1);
    module.join({ logPosition });
    await module.until(() => errors.length > 0);
    expect(errors[0]).toContain('is no longer using this log');
    module.join();
    await module.awaitAck(3);
    module.commit(module.message(1, 'two'));
    await module.until(() => service.list.length === 2);
  });

  it('joins a log that comes late', async () => {
    const service = new ListService();
    const module = await ScriptedModule.open(fixture);
    await launch(service);
    await module.awaitAck(0);
    await module.openLog({ logSessionId: 1234 });
    await fixture.until(() => errors.length > 0, 11_000, 10);
    expect(errors[0]).toContain('retrying');
    module.join();
    await module.awaitAck(1);
  });

  it('writes a snapshot from which the next run starts', async () => {
    const service = new ListService();
    const module = await joined(service);
    module.openSession(9, 'aeron:ipc?alias=client');
    module.message(9, 'one');
    module.message(9, 'x'.repeat(3000));
    module.requestSnapshot();
    module.message(9, 'behind');
    module.commit();
    const { relevantId: recordingId, logPosition } = await module.awaitAck(2);
    expect(recordingId).toBeGreaterThanOrEqual(0);
    await module.until(() => service.list.length === 3);

    const next = new ListService();
    const recovery = { leadershipTermId: 0, logPosition, timestamp: 1234, snapshotRecordingIds: [recordingId] };
    await module.close();
    await fixture.until(() => service.events.includes('terminate'));
    const nextModule = await ScriptedModule.open(fixture, recovery);
    await launch(next);
    expect(await nextModule.awaitAck(0)).toMatchObject({ logPosition });
    expect(next.list).toEqual(['one', 'x'.repeat(3000)]);
    expect([...(next.cluster?.sessions ?? [])]).toMatchObject([{ id: 9, responseChannel: 'aeron:ipc?alias=client' }]);
    expect(next.cluster?.time).toBe(1234);
  });

  it.each<[string, object]>([
    ['failed in onTakeSnapshot: Unexpected end', { onTakeSnapshot: () => JSON.parse('') }],
    ['has no onTakeSnapshot', { onTakeSnapshot: undefined }],
    ['has no onStart', { onStart: undefined, onTakeSnapshot: () => ['state'] }],
    ['returned=[object Undefined]', { onTakeSnapshot: () => undefined }],
    ['returned=[object Promise]', { onTakeSnapshot: () => Promise.resolve([]) }],
    ['returned=[object Map]', { onTakeSnapshot: () => new Map([['key', 'value']]) }],
    ['a string or bytes: message=42', { onTakeSnapshot: () => [42] }],
  ])('continues without a snapshot, and reports: %s', async (text, callbacks) => {
    const service = Object.assign(new ListService(), callbacks);
    const module = await joined(service);
    module.requestSnapshot();
    module.message(1, 'one');
    module.commit();
    expect(await module.awaitAck(2)).toMatchObject({ relevantId: -1 });
    await module.until(() => service.list.length === 1);
    expect(errors[0]).toContain(text);
    expect(reported[0]).toMatchObject({ code: 'SNAPSHOT_FAILED' });
  });

  it.each([true, false])('treats a string as one message, and starts only if that is read: %s', async (isRead) => {
    const service = Object.assign(new ListService(), { onTakeSnapshot: () => 'state' });
    const module = await joined(service);
    module.requestSnapshot();
    module.commit();
    const { relevantId, logPosition } = await module.awaitAck(2);
    await module.close();
    await fixture.until(() => service.events.includes('terminate'));
    const nextModule = await ScriptedModule.open(fixture, {
      leadershipTermId: 0,
      logPosition,
      timestamp: 1,
      snapshotRecordingIds: [relevantId],
    });
    const next = Object.assign(new ListService(), isRead ? {} : { onStart: () => undefined });
    await launch(next);
    expect((await nextModule.awaitAck(0)).relevantId >= 0).toBe(isRead);
    expect(next.list).toEqual(isRead ? ['state'] : []);
    expect(errors.join().includes('did not read the whole snapshot')).toBe(!isRead);
  });

  it.each<[string, ClusteredService['onStart']]>([
    [
      'can be read only once',
      async (cluster, snapshot) => {
        await new ListService().onStart(cluster, snapshot);
        await new ListService().onStart(cluster, snapshot);
      },
    ],
    ['onStart must be synchronous', async function* () {} as never],
  ])('does not start with a state that is empty by mistake, and reports: %s', async (text, onStart) => {
    const service = Object.assign(new ListService(), { onTakeSnapshot: () => 'state' });
    const module = await joined(service);
    module.commit(module.requestSnapshot());
    const { relevantId, logPosition } = await module.awaitAck(2);
    await module.close();
    await fixture.until(() => service.events.includes('terminate'));
    const recovery = { leadershipTermId: 0, logPosition, timestamp: 1, snapshotRecordingIds: [relevantId] };
    const nextModule = await ScriptedModule.open(fixture, recovery);
    await launch(Object.assign(new ListService(), { onStart }));
    expect(await nextModule.awaitAck(0)).toMatchObject({ relevantId: -1 });
    expect(errors.join()).toContain(text);
  });

  it('terminates if the leader runs an incompatible version', async () => {
    const module = await joined(new ListService());
    const term = { leadershipTermId: 1, termBaseLogPosition: 0, logPosition: 0, leaderMemberId: 0, logSessionId: 0 };
    module.commit(module.append('NewLeadershipTermEvent', { ...term, timestamp: 1, timeUnit: 0, appVersion: 1 << 16 }));
    await module.until(() => reported.length > 0);
    expect(reported[0]).toMatchObject({ code: 'TERMINATED', cause: { code: 'CLUSTER_APP_VERSION' } });
  });

  it('continues whatever the service throws, counts all of it, and logs some', async () => {
    const service = new ListService();
    service.onText = (text) => {
      throw text === '0' ? new Error('out of stock') : Object.create(null);
    };
    const module = await joined(service);
    for (let i = 0; i < 30; i++) {
      module.commit(module.message(1, String(i)));
    }
    await module.until(() => service.list.length === 30);
    expect(errors[0]).toMatch(/^at logPosition=\d+ .*service 0 failed in onSessionMessage: out of stock/);
    expect(reported[0]).toMatchObject({ code: 'CLUSTER_SERVICE' });
    expect(errors).toHaveLength(20);
    const counters = (service.cluster as Cluster).aeron.countersReader;
    expect(findClusterCounter(counters, 'CONTAINER_ERRORS', 0)?.get()).toBe(30);
  });

  it('notifies the consensus module if the service can’t start', async () => {
    const service: ClusteredService = {
      onStart: () => Promise.reject(new Error('no license')),
      onSessionMessage: () => undefined,
    };
    const module = await ScriptedModule.open(fixture);
    const container = await launch(service);
    expect(await module.awaitAck(0)).toMatchObject({ relevantId: -1 });
    await expect(fixture.settle(container.closed)).rejects.toMatchObject({
      message: expect.stringContaining('no license'),
    });
  });

  it('logs the failure of one caller, however many another causes in all its sessions', async () => {
    const service = new ListService();
    service.onText = (text) => {
      throw new Error(`no such account: ${text}${'\n'.repeat(400_000)}`);
    };
    const module = await joined(service);
    for (let id = 1; id <= 9; id++) {
      module.openSession(id, `aeron:ipc?owner=client:${id === 9 ? 'alice' : 'mallory'}`);
    }
    for (let i = 0; i < 120; i++) {
      module.message(1 + (i % 8), 'noise');
    }
    module.commit(module.message(9, 'real'));
    await module.until(() => service.list.length === 121);
    expect(errors.map((text) => /account: (\w+)/.exec(text)?.[1])).toEqual([...Array(20).fill('noise'), 'real']);
  });

  it("keeps space in the mark file's error log for other callers, however long one keeps failing", async () => {
    const service = new ListService();
    service.onText = (text) => {
      throw new Error(`no such account: ${text} ${'€'.repeat(4000)}`);
    };
    const module = await joined(service);
    module.openSession(1, 'aeron:ipc?owner=client:mallory');
    module.openSession(2, 'aeron:ipc?owner=client:alice');
    for (let count = 20; count <= 100; count += 20) {
      module.commit(Math.max(...Array.from({ length: 20 }, () => module.message(1, 'noise'))));
      await module.until(() => service.list.length === count);
      await fixture.advance(1000, 50);
    }
    module.commit(module.message(2, 'of-alice'));
    await module.until(() => errors.length === 101);
    const markFile = Buffer.from(fixture.platform().files.read('/data/cluster/cluster-mark-service-0.dat'));
    expect(markFile.includes('of-alice')).toBe(true);
  });

  it('reports a callback that returns a promise, and its rejection', async () => {
    const module = await joined({ onSessionMessage: () => Promise.reject(new Error('too late')) });
    module.commit(module.message(1, 'one'));
    await module.until(() => errors.length === 2);
    expect(errors.join()).toMatch(/must be synchronous.*a promise: too late/);
  });

  it('closes a session whose last messages are never read, after a while', async () => {
    const service = new ListService();
    const module = await joined(service);
    module.openSession(3);
    service.onText = () => {
      service.cluster?.session(3)?.send('bye');
      service.cluster?.closeSession(3);
    };
    module.commit(module.message(3, 'go'));
    await fixture.advance(10_500, 20);
    await module.until(() => module.requests.includes('close 3'));
    expect(errors).toEqual([expect.stringContaining('is not reading its final messages')]);
  });

  it('terminates at the position that the consensus module names', async () => {
    const service = new ListService();
    const module = await ScriptedModule.open(fixture);
    const container = await launch(service);
    await module.awaitAck(0);
    await module.openLog();
    await module.awaitAck(1); // a module appends nothing before its services have joined
    const logPosition = module.message(1, 'one');
    module.send('ServiceTerminationPosition', { logPosition, ackRequired: true });
    module.commit();
    expect(await module.awaitAck(2)).toMatchObject({ logPosition });
    await fixture.settle(container.closed);
    expect(service).toMatchObject({ list: ['one'], events: ['role LEADER', 'terminate'] });
  });

  it('skips a consensus module that has terminated, while the media driver still has its counters', async () => {
    const old = await ScriptedModule.open(fixture);
    const oldContainer = await launch(new ListService());
    await old.awaitAck(0);
    await old.openLog();
    await fixture.settle(oldContainer.close());
    const container = await launch(new ListService());
    await fixture.until(() => old.canSend);
    old.send('ServiceTerminationPosition', { logPosition: 0, ackRequired: false });
    await fixture.advance(10);
    await old.close();
    const { countersReader } = fixture.connect();
    await fixture.until(() => findClusterCounter(countersReader, 'COMMIT_POSITION', 0) === undefined);
    await fixture.advance(10);
    const module = await ScriptedModule.open(fixture);
    await module.awaitAck(0);
    await module.openLog();
    expect(await module.awaitAck(1)).toMatchObject({ ackId: 1, logPosition: 0 });
    expect(container.invoker.isRunning).toBe(true);
  });

  it('terminates with its consensus module, also if another counter has got the id of the commit position', async () => {
    const module = await ScriptedModule.open(fixture);
    const container = await launch(new ListService());
    await module.awaitAck(0);
    const aeron = fixture.connect();
    const counterId = findClusterCounter(aeron.countersReader, 'COMMIT_POSITION', 0)?.counterId ?? -1;
    const invoke = jest.spyOn(container.invoker, 'invoke').mockReturnValue(0); // its thread is blocked
    await module.close();
    await fixture.advance(2500, 20);
    while ((await fixture.settle(aeron.addCounter(1001, { label: 'other' }))).id !== counterId);
    invoke.mockRestore();
    await fixture.settle(container.closed);
  });

  it('closes the session of a client that does not read', async () => {
    const service = new ListService();
    const module = await joined(service);
    module.openSession(3);
    service.onText = () => service.cluster?.session(3)?.send('x'.repeat(500));
    for (let i = 0; i < 6; i++) {
      module.message(3, 'more');
    }
    module.commit();
    await module.until(() => module.requests.includes('close 3'));
    expect(errors[0]).toContain('reads more slowly');
  });

  it.each(['onStart', 'onRoleChange', 'doBackgroundWork'] as const)(
    'reports where requests are possible, in %s',
    async (name) => {
      let cluster: Cluster | undefined;
      const texts: string[] = [];
      const attempt = (): number => {
        for (const request of [
          () => cluster?.offer('x'),
          () => cluster?.scheduleTimer(1, 1),
          () => cluster?.random(),
        ]) {
          try {
            request();
          } catch (error) {
            texts.push((error as Error).message);
          }
        }
        return 0;
      };
      const service: ClusteredService = {
        onStart: (started) => {
          cluster = started;
        },
        onSessionMessage: () => undefined,
      };
      const { onStart } = service;
      service[name] = (...given: never[]) => {
        if (name === 'onStart') {
          onStart?.(...(given as unknown as Parameters<NonNullable<typeof onStart>>));
        }
        return attempt() as never;
      };
      await joined(service);
      expect(texts.slice(0, 3)).toEqual(
        ['offer', 'scheduleTimer', 'random'].map(
          (request) =>
            `${request} is not allowed in ${name}, because the members would diverge. Call it in one of ` +
            'onSessionOpen, onSessionClose, onSessionMessage, onTimerEvent, onNewLeadershipTerm',
        ),
      );
    },
  );
});
