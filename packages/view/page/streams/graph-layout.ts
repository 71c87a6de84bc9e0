// SPDX-License-Identifier: Apache-2.0
/** Places publishers, streams and subscribers in three columns, in units of rows. Pure. */
import {
  type ClientState,
  type DriverState,
  describeProcess,
  type Flow,
  formatDuration,
  MIN_REPORTED_DURATION_MS,
} from '@aeron/driver/internal-findings';
import type { ViewModel } from '../view-model.ts';
import { findBlockingSubscriber, stateOf } from './flow-info.ts';

const MAX_PROCESSES = 10;
const NOT_DRAWN = -1;

export interface Link {
  readonly flowRow: number;
  readonly rate: number;
  readonly problem: { readonly tone: string; readonly word: string } | undefined;
}

export interface ProcessNode {
  readonly key: string;
  readonly name: string;
  readonly detail: string;
  /** The links to the streams that are drawn. */
  readonly links: Link[];
  /** The total rate of all the process's streams, including those that are not drawn. */
  rate: number;
  row: number;
}

type Identity = Pick<ProcessNode, 'key' | 'name' | 'detail'>;

const REMOTE_PROCESS: Identity = { key: 'elsewhere', name: 'Another driver', detail: 'not visible to aeron-view' };

const STOPPED_PROCESS: Identity = { key: 'stopped', name: 'Another driver', detail: 'has stopped' };

export function layOut(model: ViewModel, flows: readonly Flow[]) {
  const left = new Map<string, ProcessNode>();
  const right = new Map<string, ProcessNode>();
  for (const flow of model.flows) {
    const flowRow = flows.indexOf(flow);
    const { publication, driver, source, readers, images } = flow;
    const { tone, word } = stateOf(model, flow);
    const isBackPressured = (publication?.backPressuredMs ?? 0) >= MIN_REPORTED_DURATION_MS;
    const blockingSubscriber = findBlockingSubscriber(flow);
    const peer = flow.stoppedPeer === undefined ? REMOTE_PROCESS : STOPPED_PROCESS;
    link(left, publication ? processIdentityOf(driver, publication.client) : peer, {
      flowRow,
      rate: source.position.rate,
      problem: isBackPressured ? { tone, word } : undefined,
    });
    for (const reader of readers) {
      const { client, consumed, stalledMs } = reader.subscriber;
      const isStalled = stalledMs >= MIN_REPORTED_DURATION_MS;
      const loss = (reader.image?.lostBytes.recent ?? 0) > 0 ? { tone: 'warning', word: 'loss' } : undefined;
      const problem = { tone, word: isStalled ? `stuck for ${formatDuration(stalledMs)}` : 'too slow' };
      link(right, processIdentityOf(reader.driver, client), {
        flowRow,
        rate: consumed.rate,
        problem: isStalled || reader === blockingSubscriber ? problem : loss,
      });
    }
    if (
      publication?.sender &&
      publication.unconnectedMs === 0 &&
      images.length === 0 &&
      !source.channel.includes('ssc=true')
    ) {
      link(right, peer, { flowRow, rate: publication.sender.sent.rate, problem: undefined });
    }
  }
  const subscribers = collapseSurplus(drawn(right));
  const rowCount = Math.max(flows.length, subscribers.length);
  const firstFlowRow = (rowCount - flows.length) / 2;
  return {
    rowCount,
    firstFlowRow,
    publishers: assignRows(drawn(left), firstFlowRow, rowCount),
    subscribers: assignRows(subscribers, firstFlowRow, rowCount),
  };
}

export function problemOf({ links }: ProcessNode): Link['problem'] {
  return links.find(({ problem }) => problem !== undefined)?.problem;
}

function processIdentityOf({ id, machine }: DriverState, client: ClientState): Identity {
  const detail = [client.name && describeProcess(client), machine && `on ${machine}`].join(' ').trim();
  return { key: `${id}/${client.id}`, name: client.name || describeProcess(client), detail };
}

function link(column: Map<string, ProcessNode>, identity: Identity, added: Link): void {
  const node = column.get(identity.key) ?? { ...identity, links: [], rate: 0, row: 0 };
  node.rate += added.rate;
  if (added.flowRow !== NOT_DRAWN) {
    node.links.push(added);
  }
  column.set(identity.key, node);
}

function drawn(column: ReadonlyMap<string, ProcessNode>): ProcessNode[] {
  return [...column.values()].filter(({ links }) => links.length > 0);
}

/**
 * If there are too many processes, merges the surplus into one box. Processes with problems are the last to be merged.
 */
function collapseSurplus(processes: ProcessNode[]): ProcessNode[] {
  if (processes.length <= MAX_PROCESSES) {
    return processes;
  }
  const sorted = processes.toSorted((a, b) => Number(!problemOf(a)) - Number(!problemOf(b)));
  const rest = sorted.splice(MAX_PROCESSES - 1);
  const links = new Map(rest.flatMap((node) => node.links).map((each) => [each.flowRow, each]));
  return [
    ...sorted,
    {
      key: 'rest',
      name: `${rest.length} more`,
      detail: 'select a stream to see all',
      links: [...links.values()],
      rate: rest.reduce((sum, { rate }) => sum + rate, 0),
      row: 0,
    },
  ];
}

/** Places each process as near to its streams as possible, without overlapping another process. */
function assignRows(processes: ProcessNode[], firstFlowRow: number, rowCount: number): ProcessNode[] {
  for (const node of processes) {
    node.row = firstFlowRow + node.links.reduce((sum, { flowRow }) => sum + flowRow, 0) / node.links.length;
  }
  processes.sort((a, b) => a.row - b.row);
  let freeRow = 0;
  for (const [index, node] of processes.entries()) {
    node.row = Math.min(Math.max(node.row, freeRow), rowCount - (processes.length - index));
    freeRow = node.row + 1;
  }
  return processes;
}
