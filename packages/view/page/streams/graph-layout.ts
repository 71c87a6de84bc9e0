// SPDX-License-Identifier: Apache-2.0
/** Places publishers, streams and subscribers in three columns, in units of rows. Pure. */
import {
  type ClientState,
  type DriverState,
  durationText,
  type Flow,
  LASTING_MS,
  processText,
} from '@aeron/driver/internal-findings';
import type { Scene } from '../scene.ts';
import { culpritOf, stateOf } from './flow-info.ts';

const PROGRAMS_MAX = 10;

export interface Link {
  readonly flowRow: number;
  readonly rate: number;
  readonly trouble: { readonly tone: string; readonly word: string } | undefined;
}

export interface Program {
  readonly key: string;
  readonly name: string;
  readonly detail: string;
  readonly links: Link[];
  row: number;
}

type Identity = Pick<Program, 'key' | 'name' | 'detail'>;

const ELSEWHERE: Identity = { key: 'elsewhere', name: 'Another driver', detail: 'not in this view' };

export function layOut(scene: Scene, flows: readonly Flow[]) {
  const left = new Map<string, Program>();
  const right = new Map<string, Program>();
  for (const [flowRow, flow] of flows.entries()) {
    const { publication, driver, source, readers, images } = flow;
    const { tone, word } = stateOf(scene, flow);
    const isHeld = (publication?.backPressuredMs ?? 0) >= LASTING_MS;
    const culprit = culpritOf(flow);
    link(left, publication ? identityOf(driver, publication.client) : ELSEWHERE, {
      flowRow,
      rate: source.position.rate,
      trouble: isHeld ? { tone, word } : undefined,
    });
    for (const reader of readers) {
      const { client, consumed, stalledMs } = reader.subscriber;
      const isStalled = stalledMs >= LASTING_MS;
      const loss = (reader.image?.lostBytes.recent ?? 0) > 0 ? { tone: 'warning', word: 'loss' } : undefined;
      const trouble = { tone, word: isStalled ? `stuck for ${durationText(stalledMs)}` : 'too slow' };
      link(right, identityOf(reader.driver, client), {
        flowRow,
        rate: consumed.rate,
        trouble: isStalled || reader === culprit ? trouble : loss,
      });
    }
    if (
      publication?.sender &&
      publication.unconnectedMs === 0 &&
      images.length === 0 &&
      !source.channel.includes('ssc=true')
    ) {
      link(right, ELSEWHERE, { flowRow, rate: publication.sender.sent.rate, trouble: undefined });
    }
  }
  const subscribers = folded([...right.values()]);
  const rowCount = Math.max(flows.length, subscribers.length);
  const firstFlowRow = (rowCount - flows.length) / 2;
  return {
    rowCount,
    firstFlowRow,
    publishers: place([...left.values()], firstFlowRow, rowCount),
    subscribers: place(subscribers, firstFlowRow, rowCount),
  };
}

export function troubleOf({ links }: Program): Link['trouble'] {
  return links.find(({ trouble }) => trouble !== undefined)?.trouble;
}

function identityOf({ id, machine }: DriverState, client: ClientState): Identity {
  const detail = [client.name && processText(client), machine && `on ${machine}`].join(' ').trim();
  return { key: `${id}/${client.id}`, name: client.name || processText(client), detail };
}

function link(column: Map<string, Program>, identity: Identity, added: Link): void {
  const program = column.get(identity.key) ?? { ...identity, links: [], row: 0 };
  program.links.push(added);
  column.set(identity.key, program);
}

/**
 * If there are too many programs, merges the surplus into one box. Subscribers in trouble are the first to keep their
 * own boxes.
 */
function folded(programs: Program[]): Program[] {
  if (programs.length <= PROGRAMS_MAX) {
    return programs;
  }
  const sorted = programs.toSorted((a, b) => Number(!troubleOf(a)) - Number(!troubleOf(b)));
  const rest = sorted.splice(PROGRAMS_MAX - 1);
  const links = new Map(rest.flatMap((program) => program.links).map((each) => [each.flowRow, each]));
  return [
    ...sorted,
    {
      key: 'rest',
      name: `${rest.length} more`,
      detail: 'select a stream to see all',
      links: [...links.values()],
      row: 0,
    },
  ];
}

/** Places each program as near to its streams as possible, without overlapping another program. */
function place(programs: Program[], firstFlowRow: number, rowCount: number): Program[] {
  for (const program of programs) {
    program.row = firstFlowRow + program.links.reduce((sum, { flowRow }) => sum + flowRow, 0) / program.links.length;
  }
  programs.sort((a, b) => a.row - b.row);
  let freeRow = 0;
  for (const [index, program] of programs.entries()) {
    program.row = Math.min(Math.max(program.row, freeRow), rowCount - (programs.length - index));
    freeRow = program.row + 1;
  }
  return programs;
}
