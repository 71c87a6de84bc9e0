// SPDX-License-Identifier: Apache-2.0
/**
 * The owner of a recording is appended to its `sourceIdentity` field, which Java Aeron only copies and displays. So the
 * owner is part of the catalog entry, and neither this archive nor Java Aeron's can lose it. See
 * docs/internals/archive.md#permissions.
 */

const OWNER_PREFIX = ' owner=';

/** The name of the security key that owns the recording; undefined if a member or local client created it. */
export function ownerOf({ sourceIdentity }: { readonly sourceIdentity: string }): string | undefined {
  const at = sourceIdentity.lastIndexOf(OWNER_PREFIX);
  return at < 0 ? undefined : sourceIdentity.slice(at + OWNER_PREFIX.length);
}

export function withOwner(sourceIdentity: string, owner: string | undefined): string {
  return owner === undefined ? sourceIdentity : `${sourceIdentity}${OWNER_PREFIX}${owner}`;
}
