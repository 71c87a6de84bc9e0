// SPDX-License-Identifier: Apache-2.0
/** The paths on which outside input reaches a member. Each has an honest and a hostile input of the same length. */
import { encode } from '@aeron/service-protocol/internal';
import { type Attacker, completed, frame, UPGRADE } from './attacker.ts';

/** Sends one input, and resolves when the response arrives. An input that makes its request wait is only sent. */
type Send = () => Promise<unknown>;

export interface InputPath {
  /** How often the input is sent for one measurement. */
  readonly count: number;
  /** Whether its requests wait until their connections close. The memory that they retain is measured then. */
  readonly waits?: boolean;
  /** The timeout of the schema for this input, if the hostile one uses it up. */
  readonly schemaLimitMs?: number;
  prepare(attacker: Attacker, isHostile: boolean): Promise<Send>;
}

const HEAD_LENGTH = 15_000;
const HEALTH_LENGTH = 8150;
const INPUT_LENGTH = 480_000;
/** The timeouts of a schema for a string of that length, and for the most values. */
const [TEXT_LIMIT_MS, VALUES_LIMIT_MS] = [570, 415];
const HELD_BODY = 'content-type: application/json\r\ncontent-length: 4\r\n';
const fill = (unit: string, length = HEAD_LENGTH): string => ''.padEnd(length, unit);

type Make<Input> = (attacker: Attacker, isHostile: boolean) => Input;

/** Each input is one request on a separate connection. */
function request(make: Make<string>, { count = 100, waits = false, isForHealth = false } = {}): InputPath {
  return {
    count,
    waits,
    async prepare(attacker, isHostile) {
      const bytes = Buffer.from(make(attacker, isHostile));
      return async () => {
        const socket = attacker.write(await (isForHealth ? attacker.connectToHealth() : attacker.connect()), bytes);
        return waits ? undefined : completed(socket).then(() => socket.destroy());
      };
    },
  };
}

function waitingQuery(start: string, unit: string, length = HEAD_LENGTH): InputPath {
  const lineOf = (isHostile: boolean) => `POST /topics/room0/messages?${start}${fill(isHostile ? unit : 'a', length)}`;
  return request((attacker, isHostile) => attacker.head(lineOf(isHostile), 'mallory', HELD_BODY), { waits: true });
}

function header(name: string, unit: string): InputPath {
  return request((attacker, isHostile) =>
    attacker.head('GET /topics', 'mallory', `${name}: ${fill(isHostile ? unit : 'a')}\r\n`),
  );
}

function posted(path: string, inputOf: (isHostile: boolean) => unknown): InputPath {
  const make: Make<string> = (attacker, isHostile) => {
    const body = JSON.stringify(inputOf(isHostile));
    return attacker.post(path, 'mallory', body.length) + body;
  };
  return request(make, { count: 2 });
}

/** Each input is one call in a session on a WebSocket. */
function called(kind: 'command' | 'query', name: string, inputOf: (isHostile: boolean) => unknown): InputPath {
  return {
    count: 2,
    async prepare(attacker, isHostile) {
      const session = await attacker.session('mallory');
      const input = Buffer.from(encode(inputOf(isHostile)));
      return () => session[kind](name, input);
    },
  };
}

const email = (isHostile: boolean) => ({
  email: isHostile ? `a@${fill('.', INPUT_LENGTH)}@` : `a@${fill('a', INPUT_LENGTH - 1)}.a`,
});
const jsonText = (isHostile: boolean) => `[${fill(isHostile ? '{},' : ' ', INPUT_LENGTH)}{}]`;
const values = (isHostile: boolean) => ({ lines: isHostile ? Array(9990).fill({}) : fill('a', 3 * 9990) });

/** A token without a valid signature, whose header has this value in a further field. */
function tokenWith(attacker: Attacker, json: string): string {
  const head = Buffer.from(`{"alg":"EdDSA","kid":"one","more":${json}}`).toString('base64url');
  return attacker.token('mallory').replace(/^[^.]+/, head);
}

export const INPUT_PATHS: Readonly<Record<string, InputPath>> = {
  'health port: request line': request(
    (_, isHostile) => `GET /${fill('a', HEALTH_LENGTH)}${isHostile ? 'aaaaaaaaa' : ' HTTP/1.1'}\r\n\r\n`,
    { count: 50, isForHealth: true },
  ),
  'health port: headers': request(
    (_, isHostile) => `GET /health HTTP/1.1\r\n${fill(isHostile ? 'a\r\n\r' : 'a', HEALTH_LENGTH)}\r\n\r\n`,
    { count: 50, isForHealth: true },
  ),
  'HTTP: segments of the path': request((attacker, isHostile) =>
    attacker.head(`GET /${fill(isHostile ? 'a/' : 'a')}`, 'mallory'),
  ),
  'HTTP: escapes in the path': request((attacker, isHostile) =>
    attacker.head(`GET /${fill(isHostile ? '%2A' : 'a')}`, 'mallory'),
  ),
  'HTTP: many parameters': waitingQuery('headers=', 'ab&', 8000),
  'HTTP: plus signs in a parameter': waitingQuery('headers=', 'a+', 8000),
  'HTTP: escapes in a parameter': waitingQuery('headers=', '%C4%80%', 8000),
  'HTTP: many headers': request(
    (attacker, isHostile) => {
      const many = Array.from({ length: 90 }, (_, index) => `${fill('X', 150)}${100 + index}: a\r\n`).join('');
      const more = isHostile ? many : `a: ${fill('a', many.length - 5)}\r\n`;
      return attacker.head('POST /commands/ping', 'mallory', HELD_BODY + more);
    },
    { waits: true },
  ),
  'HTTP: addresses of proxies': header('x-forwarded-for', ','),
  'HTTP: token': request(
    (attacker, isHostile) => {
      const json = isHostile ? `[${fill('{"1000":0},', 5500)}0]` : `"${fill('a', 5501)}"`;
      return `GET /topics HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${tokenWith(attacker, json)}\r\n\r\n`;
    },
    { waits: true },
  ),
  'HTTP: chunks of a body': request(
    (attacker, isHostile) =>
      attacker.head(
        'POST /queries/quote',
        'mallory',
        'content-type: application/json\r\ntransfer-encoding: chunked\r\n',
      ) +
      (isHostile ? '1\r\n \r\n'.repeat(10_000) : `ea58\r\n${fill(' ', 0xea58)}\r\n`) +
      '0\r\n\r\n',
    { count: 20 },
  ),
  'HTTP: values of a body': { ...posted('/commands/import', values), schemaLimitMs: VALUES_LIMIT_MS },
  'error text: a quoted header': header('origin', ': code=a outcome='),
  'WebSocket: subprotocols': request((_, isHostile) =>
    UPGRADE.replace(
      'protocol: ',
      `protocol: ${isHostile ? Array.from({ length: 3000 }, (_, index) => `${1000 + index},`).join('') : `${fill('a', 14_999)},`}`,
    ),
  ),
  'WebSocket: pings': {
    count: 20,
    async prepare(attacker, isHostile) {
      const { socket, query } = await attacker.session('mallory');
      const ping = frame(Buffer.of(), 0x89);
      const pings = Buffer.alloc(10_000 * ping.length, ping);
      const input = Buffer.from(encode(isHostile ? '' : fill('a', pings.length)));
      return () => {
        attacker.write(socket, isHostile ? pings : '');
        return query('quote', input);
      };
    },
  },
  'WebSocket: values of a command': {
    ...called('command', 'import', (isHostile) => ({
      lines: isHostile ? Array(9990).fill({}) : fill('a', 9990),
    })),
    schemaLimitMs: VALUES_LIMIT_MS,
  },
  'WebSocket: a forbidden command': called('command', 'promote', email),
  'WebSocket: JSON in the text of a command': called('command', 'upload', jsonText),
  'WebSocket: a pattern in a command': { ...called('command', 'invite', email), schemaLimitMs: TEXT_LIMIT_MS },
  'WebSocket: a pattern in a query': { ...called('query', 'lookUp', email), schemaLimitMs: TEXT_LIMIT_MS },
  'HTTP: a pattern in a command': { ...posted('/commands/invite', email), schemaLimitMs: TEXT_LIMIT_MS },
  'HTTP: a pattern in a query': { ...posted('/queries/lookUp', email), schemaLimitMs: TEXT_LIMIT_MS },
};
