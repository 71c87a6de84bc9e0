// SPDX-License-Identifier: Apache-2.0
/** Applies `EARLIER_NAMES` to the log of a typed service. See docs/reference/FORMATS.md#earlier-stored-names. */
import { currentNameOf, earlierNameOf, withCurrentKeys } from '@aeron/core/internal';
import {
  COMMAND,
  RESERVED_PREFIX,
  type Request,
  type Rules,
  SET_LIMIT,
  schemaHashOf,
} from '@aeron/service-protocol/internal';

/** No release with the earlier names supported a higher level. */
const LAST_EARLIER_FEATURE_LEVEL = 1;

/** Which names the release had that activated a version. `either` if the version's schema hash has no renamed part. */
export type Activation = 'earlier' | 'current' | 'either';

export function earlierSchemaHashOf(rules: Rules): string {
  return schemaHashOf(rules, earlierNameOf);
}

export function activationOf(rules: Rules, schemaHash: string): Activation {
  if (schemaHash !== earlierSchemaHashOf(rules)) {
    return 'current';
  }
  return schemaHash === schemaHashOf(rules) ? 'either' : 'earlier';
}

/** Later releases have rejected the earlier names in their logs, and a replay must reject them again. */
export function mayHaveEarlierNames(activation: Activation, featureLevel: number): boolean {
  return activation !== 'current' && featureLevel <= LAST_EARLIER_FEATURE_LEVEL;
}

/** Returns a logged request with the current names. The input of a service's own command stays as it is. */
export function withCurrentNames(request: Request): Request {
  if (request.type === SET_LIMIT) {
    return { ...request, name: currentNameOf(request.name) };
  }
  if (request.type !== COMMAND || !request.name.startsWith(RESERVED_PREFIX) || !isMap(request.input)) {
    return request;
  }
  const input = withCurrentKeys(request.input);
  return {
    ...request,
    name: currentNameOf(request.name),
    input: request.name === 'aeron.take' ? withCurrentReports(input) : input,
  };
}

type InputMap = Readonly<Record<string, unknown>>;

/** The input is not validated yet, so whatever has another shape is left for the validation to reject. */
function withCurrentReports(take: InputMap): InputMap {
  const mapEach = (list: unknown, change: (item: InputMap) => InputMap): unknown =>
    Array.isArray(list) ? list.map((item) => (isMap(item) ? change(item) : item)) : list;
  return {
    ...take,
    extended: mapEach(take['extended'], withCurrentKeys),
    failed: mapEach(take['failed'], (item) => ({ ...item, reason: currentNameOf(item['reason'] as string) })),
  };
}

function isMap(value: unknown): value is InputMap {
  return Object.prototype.toString.call(value) === '[object Object]';
}
