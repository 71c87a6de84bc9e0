// SPDX-License-Identifier: Apache-2.0
/** Keys with their tokens, and HTTP requests that may have any header. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type IncomingMessage, type RequestOptions, request } from 'node:http';
import { join } from 'node:path';
import { encodeKey } from '@aeron/codecs/internal';
import { nodePlatform } from '@aeron/core/internal';
import { issueToken } from '../../packages/driver/src/tools/issue-token.ts';

export const HOUR_MS = 3_600_000;

/** The token of the tests' gateways that have no token issuer. */
export const LOCAL_TOKEN = 'the-local-token-of-a-test-gateway';

/** What `resolveGatewayConfig` needs to know about a member without keys, apart from its rules. */
export const KEYLESS_MEMBER = { defaultPort: 0, hasAuthenticator: false, readLocalToken: () => LOCAL_TOKEN };

/** @returns the path of a new file with `LOCAL_TOKEN`. */
export function writeLocalToken(directory: string): string {
  const path = join(directory, 'gateway.token');
  writeFileSync(path, LOCAL_TOKEN, { mode: 0o600 });
  return path;
}

export function newKey(name: string, role = 'client', cluster = '') {
  const secret = randomBytes(32);
  const key = encodeKey(nodePlatform().cryptography.keyPair(secret).publicKey);
  const line = `${role} ${key} ${name}${cluster && ` cluster=${cluster}`}\n`;
  const issue = (lifetimeMs = HOUR_MS, id?: string) =>
    issueToken(secret, { cluster, issuedMs: Date.now(), expiresMs: Date.now() + lifetimeMs, id });
  return { secret, line, issue, token: issue() };
}

export interface HttpOptions extends Omit<RequestOptions, 'headers'> {
  readonly token?: string | undefined;
  readonly headers?: Record<string, string>;
  readonly json?: unknown;
  readonly body?: string | Buffer;
}

/** Resolves with the head of the response. */
export async function openHttp(url: string, options: HttpOptions = {}): Promise<IncomingMessage> {
  const { token, json, body = JSON.stringify(json) as string | undefined, ...others } = options;
  const headers = {
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(body !== undefined && { 'content-type': 'application/json' }),
    ...options.headers,
  };
  const sent = request(url, { method: body === undefined ? 'GET' : 'POST', ...others, headers });
  sent.on('error', () => undefined); // after the head, reading the response reports it
  return (await once(sent.end(body), 'response'))[0];
}

export async function http(url: string, options?: HttpOptions) {
  const response = await openHttp(url, options);
  const body = JSON.parse(Buffer.concat(await response.toArray()).toString());
  return { status: response.statusCode, headers: response.headers, body };
}
