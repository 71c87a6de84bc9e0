// SPDX-License-Identifier: Apache-2.0
/**
 * The owner of a recording is appended to its `sourceIdentity` field, which Java Aeron only copies and displays. So the
 * owner is part of the catalog entry, and neither this archive nor Java Aeron's can lose it. See
 * docs/internals/archive.md#permissions.
 */

const OWNER_PREFIX = ' owner=';

/** The name of the security key that owns the recording; undefined if a member or local client created it. */
export function ownerOf({ sourceIdentity }: { readonly sourceIdentity: string }): string | undefined {
  const prefixIndex = sourceIdentity.lastIndexOf(OWNER_PREFIX);
  return prefixIndex < 0 ? undefined : sourceIdentity.slice(prefixIndex + OWNER_PREFIX.length);
}

export function withOwner(sourceIdentity: string, owner: string | undefined): string {
  return owner === undefined ? sourceIdentity : `${sourceIdentity}${OWNER_PREFIX}${owner}`;
}
