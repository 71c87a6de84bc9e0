// SPDX-License-Identifier: Apache-2.0
/**
 * The owner of a recording is stored as the last word of its source identity. Java Aeron only copies and displays that
 * string. So the owner is written together with the catalog entry, and survives any change that either implementation
 * makes to the catalog. See docs/internals/archive.md#rights.
 */

const OWNER_PREFIX = ' owner=';

/**
 * @returns the name of the security key that owns the recording; undefined if a member or a local client has made the
 * recording.
 */
export function ownerOf({ sourceIdentity }: { readonly sourceIdentity: string }): string | undefined {
  const at = sourceIdentity.lastIndexOf(OWNER_PREFIX);
  return at < 0 ? undefined : sourceIdentity.slice(at + OWNER_PREFIX.length);
}

export function withOwner(sourceIdentity: string, owner: string | undefined): string {
  return owner === undefined ? sourceIdentity : `${sourceIdentity}${OWNER_PREFIX}${owner}`;
}
