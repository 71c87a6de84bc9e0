// SPDX-License-Identifier: Apache-2.0
/** Requests that control the event logging of a process, and the responses. Both are JSON in the control file. */
import { AeronError, checkArgument, Expect, withFields } from '@aeron/core/internal';

/** `on` enables the given events, `off` disables them, and `set` enables them and disables all others. */
export const CONTROL_ACTIONS = ['status', 'on', 'set', 'off'] as const;
export type ControlAction = (typeof CONTROL_ACTIONS)[number];

export interface ControlRequest {
  readonly action: ControlAction;
  /** Component whose events to change, such as `driver`. Case does not matter. */
  readonly component: string;
  /** Comma-separated event groups, event names and event ids, in the same format as in the settings. */
  readonly events: string;
}

export interface ComponentStatus {
  readonly component: string;
  readonly events: readonly string[];
}

export interface ControlResponse {
  /** Why the request was rejected. */
  readonly problem?: string;
  readonly pid: number;
  readonly components: readonly ComponentStatus[];
  /** Events lost because the ring buffer was full. */
  readonly droppedCount: number;
  /** Events that could not be encoded. */
  readonly failedCount: number;
  /** Number of ring buffer records that could not be decoded. */
  readonly malformedCount: number;
  /** Where events are written: a file path, `standard output`, or the name of the configured event reader. */
  readonly output: string;
}

/** Parses a JSON control request. @throws AeronError INVALID_ARGUMENT naming the invalid field. */
export function parseRequest(text: string): ControlRequest {
  const fields = parseObject(text);
  const action = CONTROL_ACTIONS.find((each) => each === fields['action']);
  if (action === undefined) {
    throw new AeronError('INVALID_ARGUMENT', withFields`unknown action: action=${String(fields['action'])}`);
  }
  return { action, component: requireString(fields, 'component'), events: requireString(fields, 'events') };
}

/** Parses a JSON control response. @throws AeronError INVALID_ARGUMENT naming the invalid field. */
export function parseResponse(text: string): ControlResponse {
  const fields = parseObject(text);
  const { components, problem } = fields;
  if (!Array.isArray(components)) {
    throw new AeronError('INVALID_ARGUMENT', 'invalid reply from the target process: the "components" list is missing');
  }
  return {
    ...(typeof problem === 'string' && { problem }),
    pid: requireNumber(fields, 'pid'),
    components: components.map((each: unknown) => {
      const component = asObject(each);
      const events: unknown = component['events'];
      return {
        component: requireString(component, 'component'),
        events: Array.isArray(events) ? events.map(String) : [],
      };
    }),
    droppedCount: requireNumber(fields, 'droppedCount'),
    failedCount: requireNumber(fields, 'failedCount'),
    malformedCount: requireNumber(fields, 'malformedCount'),
    output: requireString(fields, 'output'),
  };
}

type Fields = Readonly<Record<string, unknown>>;

function parseObject(text: string): Fields {
  try {
    return asObject(JSON.parse(text));
  } catch (cause) {
    throw new AeronError('INVALID_ARGUMENT', withFields`invalid message in the control file: length=${text.length}`, {
      cause,
    });
  }
}

function asObject(value: unknown): Fields {
  checkArgument('message', value, Expect.record);
  return value as Fields;
}

function requireString(fields: Fields, name: string): string {
  checkArgument(name, fields[name], Expect.text);
  return fields[name] as string;
}

function requireNumber(fields: Fields, name: string): number {
  checkArgument(name, fields[name], Expect.safeInteger);
  return fields[name] as number;
}
