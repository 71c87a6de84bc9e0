// SPDX-License-Identifier: Apache-2.0
/** The token of a gateway that has no token issuer. Only users who can read its file can use the gateway. */
import { randomBytes } from 'node:crypto';
import { appendFileSync, statSync, truncateSync } from 'node:fs';
import { dirname } from 'node:path';
import { ConfigurationError, decodeTextFile, type Files, namingPath, withFields } from '@aeron/core/internal';

const TOKEN_BYTES = 32;
const TOKEN_PATTERN = /^[\w-]{32,512}$/;

/** Reads the token, and first creates it if the file is missing or empty. @throws ConfigurationError. */
export function readLocalToken(files: Files, file: string): string {
  const path = files.canonical(file);
  files.createDirectories(dirname(path));
  if (files.kind(path) === 'none') {
    appendFileSync(path, '', { mode: 0o600 });
  }
  const { mode, size } = statSync(path, { bigint: true });
  if (files.isOwnedByOtherUser?.(path) || (process.platform !== 'win32' && (mode & 0o027n) !== 0n)) {
    throw new ConfigurationError(
      withFields`other users have access to the gateway's token file: path=${path}. Delete it to get a new token`,
    );
  }
  if (size === 0n) {
    // Members that share the file may start together. Each appends a token, and all keep the first.
    const line = `${randomBytes(TOKEN_BYTES).toString('hex')}\n`;
    namingPath(path, () => appendFileSync(path, line, { flush: true }));
    truncateSync(path, line.length);
  }
  const token = decodeTextFile(files.read(path), path).split('\n', 1).join().trim();
  if (!TOKEN_PATTERN.test(token)) {
    throw new ConfigurationError(
      withFields`the gateway's token must be 32 to 512 letters, digits, hyphens or underscores: path=${path}. Delete the file to get a new token`,
    );
  }
  return token;
}
