// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run bench -- --curves`: looks for performance cliffs. It measures each send and read mode over all lengths of
 * messages and numbers of streams that the default settings allow.
 */
import { ours } from './contenders/contender.ts';
import { Program, type Values } from './contenders/program.ts';
import type { Options } from './options.ts';
import { describeMachine } from './report/machine.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const LENGTHS = [32, 128, 512, 2 * KIB, 8 * KIB, 32 * KIB, 128 * KIB, 512 * KIB, 2 * MIB, 8 * MIB];
const STREAM_COUNTS = [1, 3, 10, 30, 100, 300, 1000];
/** The length of the messages while the number of streams changes. */
const SHORT_LENGTH = 128;
/** Requests and cluster messages have a header, which counts towards the maximum message length. */
const HEADER_BYTES = 64;
const CLIFF_FACTOR = 3;
/** The time that is planned for each stream of a point. Opening the streams takes far longer than measuring them. */
const PLANNED_MS_PER_STREAM = 100;

interface CurveTarget {
  readonly name: string;
  readonly medium: 'ipc' | 'udp' | 'archive' | 'cluster';
  readonly maxLength: number;
  readonly maxStreamCount: number;
}

const IPC = { medium: 'ipc', maxLength: 8 * MIB, maxStreamCount: 1000 } as const;
const UDP = { medium: 'udp', maxLength: 2 * MIB, maxStreamCount: 1000 } as const;
const ARCHIVE = { medium: 'archive', maxLength: 8 * MIB, maxStreamCount: 1000 } as const;

export const CURVE_TARGETS = {
  await: { ...IPC, name: 'offerAsync, for await' },
  poll: { ...IPC, name: 'offer, startPolling' },
  batch: { ...IPC, name: 'offerBatch, batches' },
  node: { ...IPC, name: 'Node streams' },
  web: { ...IPC, name: 'web streams' },
  request: { ...IPC, name: 'request', maxLength: IPC.maxLength - HEADER_BYTES },
  udp: { ...UDP, name: 'UDP: offerAsync, for await' },
  'udp-request': { ...UDP, name: 'UDP: request', maxLength: UDP.maxLength - HEADER_BYTES },
  record: { ...ARCHIVE, name: 'archive: record' },
  replay: { ...ARCHIVE, name: 'archive: replay' },
  consume: { ...ARCHIVE, name: 'archive: consume' },
  cluster: { medium: 'cluster', name: 'cluster: request', maxLength: 2 * MIB - HEADER_BYTES, maxStreamCount: 1 },
} as const satisfies Record<string, CurveTarget>;

export type CurveModeId = keyof typeof CURVE_TARGETS;

/** Of the rates along each axis. */
const UNITS = { length: 'MiB/s', streams: 'k messages/s' } as const;

type Axis = keyof typeof UNITS;

/** The throughput of one mode along one axis, in the unit of that axis. */
export interface Curve {
  readonly way: string;
  readonly axis: Axis;
  readonly points: readonly (readonly [x: number, rate: number])[];
}

/** @returns the exit code. A cliff is not a failure, because a busy machine causes cliffs too. */
export async function curves({ isQuick, only }: Options): Promise<number> {
  console.log(describeMachine());
  for (const modeId of Object.keys(CURVE_TARGETS) as CurveModeId[]) {
    for (const axis of Object.keys(UNITS) as Axis[]) {
      const isChosen = only.length === 0 || only.includes(modeId) || only.includes(`${modeId}.${axis}`);
      if (isChosen && (axis === 'length' || CURVE_TARGETS[modeId].maxStreamCount > 1)) {
        const curve = await measure(modeId, axis, isQuick ? 200 : 600);
        console.log([curveText(curve), ...cliffsOf(curve).map((cliff) => `  cliff: ${cliff}`)].join('\n'));
      }
    }
  }
  return 0;
}

/** Longer messages should carry at least as many bytes in a second, and more streams as many messages. */
export function cliffsOf({ axis, points }: Curve): string[] {
  return points.slice(1).flatMap(([x, rate], index) => {
    const [earlierX, earlierRate] = points[index] as readonly [number, number];
    const factor = earlierRate / rate;
    return factor > CLIFF_FACTOR ? [`${axis} from ${earlierX} to ${x}: ${factor.toFixed(1)} times slower`] : [];
  });
}

async function measure(modeId: CurveModeId, axis: Axis, windowMs: number): Promise<Curve> {
  const { name, maxLength, maxStreamCount } = CURVE_TARGETS[modeId];
  const xs =
    axis === 'length'
      ? [...LENGTHS.filter((length) => length < maxLength), maxLength]
      : STREAM_COUNTS.filter((count) => count <= maxStreamCount);
  const names = xs.map((x) => (axis === 'length' ? `${x}/1` : `${SHORT_LENGTH}/${x}`));
  const args = { way: modeId, points: names.join(), warmUpMs: windowMs / 2, windowMs };
  const streamCount = axis === 'length' ? xs.length : xs.reduce((sum, x) => sum + x);
  const plannedMs = streamCount * PLANNED_MS_PER_STREAM;
  const rates: Values = await new Program({ ...ours.program('curves', args, {}), plannedMs }).result();
  const points = xs.map((x, index) => {
    const perSecond = rates[names[index] as string] as number;
    return [x, Number((axis === 'length' ? (perSecond * x) / MIB : perSecond / 1000).toPrecision(3))] as const;
  });
  return { way: name, axis, points };
}

function curveText({ way, axis, points }: Curve): string {
  return `${way}, ${UNITS[axis]} by ${axis}: ${points.map(([x, rate]) => `${x}=${rate}`).join(' ')}`;
}
