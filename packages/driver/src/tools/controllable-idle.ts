// SPDX-License-Identifier: Apache-2.0
/**
 * set-controllable-idle-strategy: changes the idle strategy of a running driver, if its agents use the strategy
 * `controllable`. Writes one counter. @source aeron-samples/SetControllableIdleStrategy
 */
import { readSystemCounterKey, SYSTEM_COUNTER_TYPE_ID, SystemCounterId } from '@aeron/codecs/internal';
import {
  AeronError,
  ControllableIdle,
  CountersReader,
  counterOffset,
  readCounters,
  withFields,
} from '@aeron/core/internal';
import { checkDriverAlive, openCncFile } from './driver-files.ts';
import { jsonLine } from './text.ts';
import { joinLines, type ToolContext } from './tool-context.ts';

/** Maps each status name of the controllable idle strategy, such as `busy-spin`, to its counter value. */
export const IDLE_STATUS_NAMES: ReadonlyMap<string, number> = new Map(
  Object.entries(ControllableIdle).map(([name, status]) => [name.toLowerCase().replaceAll('_', '-'), status]),
);

/** Parses a status: a name or an int32. @throws AeronError INVALID_ARGUMENT. */
export function parseIdleStatus(text: string): number {
  const status = IDLE_STATUS_NAMES.get(text) ?? (/^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN);
  if ((status | 0) !== status) {
    const names = [...IDLE_STATUS_NAMES].map(([name, value]) => `${value} ${name}`).join(', ');
    throw new AeronError('INVALID_ARGUMENT', withFields`expected a number or one of ${names}: status=${text}`);
  }
  return status;
}

/**
 * Sets the idle strategy's status counter. @throws the errors of `openCncFile`; DRIVER_TIMEOUT if no driver is running;
 * AERON if the counter does not exist.
 */
export async function* setControllableIdle(context: ToolContext, status: number): AsyncGenerator<string> {
  using cnc = await openCncFile(context, 'read-write');
  checkDriverAlive(context.platform, cnc);
  const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
  const [counterId] = readCounters(counters, SYSTEM_COUNTER_TYPE_ID, (id) =>
    readSystemCounterKey(counters.getCounterKey(id)) === SystemCounterId.CONTROLLABLE_IDLE_STRATEGY ? id : undefined,
  );
  if (counterId === undefined) {
    throw new AeronError('AERON', 'Could not find ControllableIdleStrategy status.');
  }
  const previous = counters.getRoundedCounterValue(counterId);
  counters.valuesBuffer.putInt64Release(counterOffset(counterId), status);
  if (previous === ControllableIdle.NOT_CONTROLLED) {
    context.printWarning(
      'The previous status was 0 (not controlled), so probably no agent of this driver uses the idle strategy `controllable`. In that case, the new status has no effect.',
    );
  }
  yield context.json
    ? jsonLine({ path: cnc.path, counterId, previous, status })
    : joinLines([`Set ControllableIdleStrategy status to ${status}`]);
}
