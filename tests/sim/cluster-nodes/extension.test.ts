// SPDX-License-Identifier: Apache-2.0
/** An extension in place of services: it keeps a list of what clients have sent. */
import { ConsensusModule, type ConsensusModuleControl, type ConsensusModuleExtension } from '@aeron/cluster';
import { AeronCluster } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import type { AtomicBuffer } from '@aeron/core';
import { hasReported, TOGGLE } from './counter-service.ts';

/** Of template 1 in schema 7. */
const HEADER = Buffer.from([0, 0, 1, 0, 7, 0, 0, 0]);

const encode = (text: string): Buffer => Buffer.concat([HEADER, Buffer.from(text)]);
const decode = (buffer: AtomicBuffer, offset: number, length: number): string =>
  buffer.getAscii(offset + HEADER.length, length - HEADER.length);

class ListExtension implements ConsensusModuleExtension {
  list: string[] = [];
  loadedCount = 0;
  readonly calls = new Set<string>();
  control!: ConsensusModuleControl;

  onStart(control: ConsensusModuleControl, snapshot: readonly Buffer[] = []): void {
    this.control = control;
    this.list = snapshot.map(String);
    this.loadedCount = snapshot.length;
  }

  onIngressMessage(buffer: AtomicBuffer, offset: number, length: number): boolean {
    const text = decode(buffer, offset, length);
    return this.control.append(text === 'invalid' ? Buffer.alloc(1) : encode(text));
  }

  onLogMessage(buffer: AtomicBuffer, offset: number, length: number): void {
    const text = decode(buffer, offset, length);
    if (text === 'fatal') {
      throw new Error('a bug');
    }
    this.list.push(text);
    this.control.send(1, encode(text));
  }

  onTakeSnapshot = () => this.list.map((text) => Buffer.from(text));
  onSessionOpened = (id: number) => this.#note(`opened ${id}`);
  onSessionClosed = (id: number, reason: string) => this.#note(`closed ${id} ${reason}`);
  onNewLeadershipTerm = () => this.#note('term');
  onElectionComplete = (role: string) => this.#note(role);
  onPrepareForNewLeadership = () => this.#note('election');
  doWork = () => this.#note('work');
  consensusWork = () => this.#note('consensus work');
  slowTickWork = () => this.#note('tick');
  close = () => this.#note('close');

  #note(call: string): number {
    this.calls.add(call);
    return 0;
  }
}

let extensions: ListExtension[] = [];

function module(memberId: number): { extension: ListExtension } {
  const extension = new ListExtension();
  extensions[memberId] = extension;
  return { extension };
}

const leading = ({ leader }: SimulatedCluster): ListExtension => extensions[leader?.id ?? -1] as ListExtension;
const allHave = (list: string[]) => () => extensions.every((each) => each.list.join() === list.join());

beforeEach(() => {
  extensions = [];
});

it('applies only what is committed, on all members, and restarts from its snapshot', () =>
  simulate({ service: [], module }, async (cluster) => {
    const long = 'x'.repeat(5000);
    const first = leading(cluster);
    first.control.append(encode(long));
    await cluster.until(allHave([long]));
    const oldLeader = await cluster.awaitLeader();
    cluster.partition(oldLeader);
    expect(first.control.append(encode('never committed'))).toBe(true);
    await cluster.until(() => cluster.leader !== undefined && cluster.leader !== oldLeader);
    leading(cluster).control.append(encode('second'));
    await cluster.recover();
    await cluster.until(allHave([long, 'second']));
    expect(first.control.append(encode('as a follower'))).toBe(false);

    cluster.leader?.counter('CONTROL_TOGGLE')?.set(TOGGLE.SHUTDOWN);
    await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning), 5000);
    expect(first.calls).toEqual(
      new Set(['work', 'consensus work', 'tick', 'LEADER', 'term', 'election', 'FOLLOWER', 'close']),
    );
    await cluster.recover();
    leading(cluster).control.append(encode('third'));
    await cluster.until(allHave([long, 'second', 'third']));
    expect(extensions.map(({ loadedCount }) => loadedCount)).toEqual([2, 2, 2]);
  }));

it('talks to clients, survives an error in ingress, and terminates at an error in the log', () =>
  simulate({ service: [], nodes: 1, module, allowsNodeFailures: true }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const { control, calls } = leading(cluster);
    const responses: string[] = [];
    const onForeignMessage = (buffer: AtomicBuffer, offset: number, length: number) =>
      void responses.push(decode(buffer, offset, length));
    const client = await AeronCluster.connect(
      { onMessage: () => undefined, onForeignMessage },
      { aeron: node.aeron, ingressEndpoints: '0=node0:9002', egressChannel: 'aeron:udp?endpoint=node0:0' },
    );
    client.ingressPublication?.offer(encode('invalid'));
    client.ingressPublication?.offer(encode('hello'));
    await cluster.until(() => client.pollEgress() > 0);
    expect(responses).toEqual(['hello']);
    expect(hasReported(node, 'must start with an SBE header')).toBe(true);
    expect([control.principalOf(1)?.length, control.principalOf(2)]).toEqual([0, undefined]);
    expect(await control.archive.getRecordingPosition(0)).toBeGreaterThan(0);
    control.closeSession(1);
    await cluster.until(() => calls.has('opened 1') && calls.has('closed 1 SERVICE_ACTION'));
    control.append(encode('fatal'));
    await cluster.until(() => node.failure?.message === 'the extension failed: a bug');
  }));

it.each([{ serviceCount: 0 }, { extension: new ListExtension() }])(
  'a member has either services or an extension: %#',
  (options) =>
    expect(ConsensusModule.launch({ ...options, clusterMembers: '0,a:1,a:2,a:3,a:4,a:5' })).rejects.toThrow(
      'either services or an extension',
    ),
);
