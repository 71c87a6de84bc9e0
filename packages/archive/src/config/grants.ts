// SPDX-License-Identifier: Apache-2.0
/** Parses the setting `aeron.archive.grants`. Pure functions. */
import { type MessageText, withFields } from '@aeron/core/internal';

/** The name that represents all clients without a security key. No key can have this name. */
export const KEYLESS_CLIENT_NAME = '(keyless)';

/** Gives one security key access to recordings that were not made with that key. */
export interface Grant {
  readonly keyName: string;
  /** Whether the key may also stop, extend, truncate and purge the recordings. */
  readonly mayChange: boolean;
  /** The key whose recordings the grant covers. If undefined, it covers all recordings, even those without an owner. */
  readonly owner: string | undefined;
  /** The stream whose recordings the grant covers. Undefined: all streams. */
  readonly streamId: number | undefined;
}

const NAME_PATTERN = String.raw`[\w.@-]{1,40}|\(keyless\)`;
const GRANT_PATTERN = new RegExp(
  String.raw`^(${NAME_PATTERN}):(read|change):(?:all|owner=(${NAME_PATTERN})|stream=(-?\d{1,10}))$`,
);

/** @returns undefined if the string is not a grant. */
export function parseGrant(text: string): Grant | undefined {
  const [, keyName, permission, owner, stream] = GRANT_PATTERN.exec(text) ?? [];
  const streamId = stream === undefined ? undefined : Number(stream);
  const isValid = keyName !== undefined && (streamId === undefined || streamId === (streamId | 0));
  return isValid ? { keyName, mayChange: permission === 'change', owner, streamId } : undefined;
}

export function grantsProblem(texts: readonly string[]): MessageText | undefined {
  const invalidGrant = texts.find((text) => parseGrant(text) === undefined);
  const form = 'KEY:read:SCOPE or KEY:change:SCOPE, where SCOPE is stream=ID, owner=KEY or all';
  return invalidGrant === undefined ? undefined : withFields`a grant must be ${form}: grant=${invalidGrant}`;
}
