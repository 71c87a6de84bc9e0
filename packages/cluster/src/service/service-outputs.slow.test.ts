// SPDX-License-Identifier: Apache-2.0
/** Nothing that a service does with its buffers and outputs can corrupt a log, or stop the next start. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { FragmentAssembler, type Header } from '@aeron/client';
import { DirectBufferVector } from '@aeron/client/low-level';
import { AtomicBuffer } from '@aeron/core';
import { testLogger } from '@aeron/core/internal-testing';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { ScriptedModule } from '../testing/scripted-peers.ts';
import type { ClaimWriter } from './claims.ts';
import type { ClientSession } from './client-session.ts';
import type { Cluster } from './cluster.ts';
import type { ClusteredService } from './clustered-service.ts';
import { ClusteredServiceContainer } from './service-container.ts';

const SESSION_ID = 3;
const REPORT = readFileSync(join(__dirname, '../../../../tools/api/reports/cluster.api.md'), 'utf8');

/** The methods of a public class or interface that have a parameter of this type. */
function methodsWith(owner: string, type: string): string[] {
  const start = REPORT.search(new RegExp(`^export \\w+ ${owner} \\{`, 'm'));
  const body = REPORT.slice(start, REPORT.indexOf('\n}', start));
  return body.match(new RegExp(`(?<=^ +)\\w+(?=\\??\\(.*: ${type}\\b)`, 'gm')) ?? [];
}

/** Overwrites all memory that can be reached from the buffer. */
function ruin({ bytes }: { readonly bytes: Uint8Array }): void {
  new Uint8Array(bytes.buffer).fill(0x7f);
}

async function launch(fixture: ArchiveFixture, service: ClusteredService, skipPositions: string[] = []) {
  const errors: string[] = [];
  const container = await fixture.settle(
    ClusteredServiceContainer.launch({
      service,
      skipPositions,
      aeronDirectoryName: fixture.archive.config.aeronDirectoryName,
      clusterDirectoryName: '/data/cluster',
      callingThread: 'invoked',
      platform: fixture.platform(),
      environment: {},
      logger: testLogger(),
      errorHandler: ({ message }) => void errors.push(message),
    }),
  );
  fixture.invoke(container.invoker);
  return errors;
}

/** Starts a leading service with one session, whose client is connected. */
async function started(callbacks: Partial<ClusteredService> = {}, skipPositions: string[] = []) {
  const fixture = await ArchiveFixture.open();
  const module = await ScriptedModule.open(fixture);
  const given: Cluster[] = [];
  const service: ClusteredService = { onStart: (each) => void given.push(each), onSessionMessage() {}, ...callbacks };
  const errors = await launch(fixture, service, skipPositions);
  await module.awaitAck(0);
  await module.openLog();
  await module.awaitAck(1);
  const cluster = given[0] as Cluster;
  const aeron = fixture.connect();
  const egress = await fixture.settle(aeron.addSubscription('aeron:ipc', 102));
  const responses: string[] = [];
  const { onFragment } = new FragmentAssembler((buffer, offset, length) => {
    responses.push(buffer.getUtf8(offset + SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH));
  });
  fixture.invoke({ invoke: () => egress.poll(onFragment, 10) });
  module.commit(module.openSession(SESSION_ID));
  await module.until(() => cluster.session(SESSION_ID)?.maxMessageLength !== undefined && egress.isConnected);
  return {
    fixture,
    module,
    service,
    cluster,
    session: cluster.session(SESSION_ID) as ClientSession,
    responses,
    errors,
  };
}

type Fixture = Awaited<ReturnType<typeof started>>;
type Output = (...parameters: unknown[]) => void;

/** Calls `act` for an entry. Then it sends a last message through the log and to the client, and returns what came. */
async function outputsOf(
  { module, service, cluster, session, responses }: Fixture,
  act: () => void,
): Promise<string[]> {
  service.onSessionMessage = () => {
    act();
    cluster.offer('end');
    session.send('end');
  };
  module.commit(module.message(SESSION_ID, 'go'));
  await module.until(() => module.requests.includes('end') && responses.includes('end'));
  return [...module.requests.splice(0), ...responses.splice(0)].filter((text) => text !== 'end');
}

function outputsWith(type: string): [owner: 'cluster' | 'session', method: string][] {
  return [
    ...methodsWith('Cluster', type).map((name): ['cluster', string] => ['cluster', name]),
    ...methodsWith('ClientSession', type).map((name): ['session', string] => ['session', name]),
  ];
}

function failureOf(act: () => void): unknown {
  try {
    act();
    return 'none';
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).name;
  }
}

it.each(outputsWith('ClaimWriter'))('%s.%s sends only a message whose writer has succeeded', async (owner, method) => {
  const fixture = await started();
  const claim = (Reflect.get(fixture[owner], method) as Output).bind(fixture[owner]) as (
    length: unknown,
    write: ClaimWriter,
  ) => void;
  const text = 'Grüße aus Köln für Jörg und Anna';
  const kept: AtomicBuffer[] = [];
  const attempts: [expected: string, act: () => void][] = [
    ['RangeError', () => claim(text.length, (buffer, offset) => void buffer.putUtf8(offset, text))],
    ['RangeError', () => claim(3000, (buffer, offset) => buffer.putUint8(offset + 3000, 1))],
    ['RangeError', () => claim(8, (buffer, offset) => buffer.putInt32(offset - 4, 1))],
    ['SyntaxError', () => claim(8, (buffer, offset) => JSON.parse('['.repeat(buffer.putAscii(offset, 'half'))))],
    ['CLUSTER_CALL_NOT_ALLOWED', () => claim(8, () => claim(8, () => {}))],
    ...[-1, 0.5, Number.NaN, 2 ** 31, undefined, '8'].map((length): [string, () => void] => [
      'INVALID_ARGUMENT',
      () => claim(length, () => {}),
    ]),
    ['none', () => claim(2, (buffer) => void kept.push(buffer))],
    ['none', () => kept.forEach(ruin)],
    ['none', () => claim(4, (buffer, offset) => void buffer.putAscii(offset, 'ab'))],
    ['INVALID_ARGUMENT', () => claim(4, ({ bytes }) => transfer(bytes))],
    ['none', () => claim(4, (buffer, offset) => void buffer.putAscii(offset, 'last'))],
  ];
  const failures: unknown[] = [];
  const sent = await outputsOf(fixture, () => failures.push(...attempts.map(([, act]) => failureOf(act))));
  expect(failures).toEqual(attempts.map(([expected]) => expected));
  expect([sent, fixture.errors]).toEqual([['\0\0', 'ab\0\0', 'last'], []]);
});

function transfer({ buffer }: Uint8Array): void {
  structuredClone(buffer, { transfer: [buffer as ArrayBuffer] });
}

it.each(outputsWith('MessageBytes'))('%s.%s rejects what is not within a message', async (owner, method) => {
  const fixture = await started();
  const send = (Reflect.get(fixture[owner], method) as Output).bind(fixture[owner]);
  const bytes = new Uint8Array(8);
  const ranges = [
    [-1, 4],
    [6, 4],
    [0, -1],
    [0.5, 1],
    [0, Number.NaN],
    [2 ** 32, 1],
    ['0', 1],
    [0, null],
  ];
  const calls: unknown[][] = [
    ...[undefined, null, 7, {}, [7]].map((message) => [message]),
    ...ranges.map(([offset, length]) => [[Object.assign(new DirectBufferVector(bytes), { offset, length })]]),
    ...(send.length > 1 ? ranges.map((range) => [bytes, ...range]) : []),
  ];
  const failures: unknown[] = [];
  const sent = await outputsOf(fixture, () => failures.push(...calls.map((call) => failureOf(() => send(...call)))));
  expect([failures, sent]).toEqual([calls.map(() => 'INVALID_ARGUMENT'), []]);
});

describe('a callback that overwrites its buffer and header still gets the next message whole', () => {
  const query = (text: string) => ({
    clusterSessionId: SESSION_ID,
    logPosition: 0,
    queryId: 1,
    payload: Buffer.from(text),
  });
  const DELIVERIES: Record<string, (module: ScriptedModule, text: string) => unknown> = {
    onSessionMessage: (module, text) => module.message(SESSION_ID, text),
    onSkippedMessage: (module, text) => module.message(SESSION_ID, text),
    onQuery: (module, text) => module.send('SessionQuery', query(text)),
    onValidate: (module, text) => module.send('ValidationRequest', { ...query(text), isLast: true, isDiskFull: false }),
  };
  /** The ends of the two messages in the log. */
  const POSITIONS = [192, 288];

  it.each(methodsWith('ClusteredService', 'AtomicBuffer'))('%s', async (name) => {
    const seen: unknown[] = [];
    const callback = (...parameters: unknown[]): void => {
      const at = parameters.findIndex((each) => each instanceof AtomicBuffer);
      const [buffer, offset, length, header] = parameters.slice(at) as [AtomicBuffer, number, number, Header?];
      seen.push([buffer.getAscii(offset, length), buffer.capacity]);
      ruin(buffer);
      if (typeof header === 'object') {
        expect([header.position, header.context]).toEqual([POSITIONS[seen.length - 1], undefined]);
        ruin(header.buffer);
      }
    };
    const { module, errors } = await started(
      { [name]: callback },
      name === 'onSkippedMessage' ? POSITIONS.map(String) : [],
    );
    const deliver = DELIVERIES[name] as (typeof DELIVERIES)[string];
    deliver(module, 'one');
    deliver(module, 'second');
    module.commit();
    await module.until(() => seen.length === 2);
    expect(seen).toEqual([
      ['one', 3],
      ['second', 6],
    ]);
    expect(errors.filter((text) => !text.includes('entry skipped'))).toEqual([]);
  });
});

it('a snapshot has the sessions of the log, whatever the service has done to their fields', async () => {
  const onTerminate = jest.fn();
  const { fixture, module } = await started({
    onSessionOpen(session) {
      session.encodedPrincipal.fill(0);
      Object.assign(session, { id: SESSION_ID, responseChannel: 'aeron:ipc?alias=other' });
    },
    onTakeSnapshot: () => [],
    onTerminate,
  });
  module.commit(module.openSession(SESSION_ID + 1, 'aeron:ipc', Uint8Array.of(7)));
  module.commit(module.requestSnapshot());
  const { relevantId, logPosition } = await module.awaitAck(2);
  await module.close();
  await fixture.until(() => onTerminate.mock.calls.length > 0);
  const recovery = { leadershipTermId: 0, logPosition, timestamp: 1, snapshotRecordingIds: [relevantId] };
  const next = await ScriptedModule.open(fixture, recovery);
  const sessions: unknown[] = [];
  await launch(fixture, {
    onStart: (cluster) =>
      void sessions.push(...Array.from(cluster.sessions, (each) => [each.id, ...each.encodedPrincipal])),
    onSessionMessage() {},
  });
  await next.awaitAck(0);
  expect(sessions).toEqual([[SESSION_ID], [SESSION_ID + 1, 7]]);
});
