// SPDX-License-Identifier: Apache-2.0
/**
 * The owner of a recording is the last word of its source identity. Java Aeron only copies and displays that text,
 * so the owner is written with the entry, and survives whatever either implementation does to the catalog. See ADR 224.
 */

const MARK = ' owner=';

/** @returns the name of a key; undefined for a recording of a member or of a local client. */
export function ownerOf({ sourceIdentity }: { readonly sourceIdentity: string }): string | undefined {
  const at = sourceIdentity.lastIndexOf(MARK);
  return at < 0 ? undefined : sourceIdentity.slice(at + MARK.length);
}

export function withOwner(sourceIdentity: string, owner: string | undefined): string {
  return owner === undefined ? sourceIdentity : `${sourceIdentity}${MARK}${owner}`;
}
