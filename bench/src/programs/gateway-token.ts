// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';

/** Writes the token that a job's gateways share, so that clients have it before the members have started. */
export function createGatewayToken(directory: string): { token: string; tokenFile: string } {
  const [token, tokenFile] = [randomUUID(), `${directory}/gateway.token`];
  writeFileSync(tokenFile, token, { mode: 0o600 });
  return { token, tokenFile };
}
