// SPDX-License-Identifier: Apache-2.0
/** Decides which changes since a release the changelog must explain. The lines are those of public-names.mjs. */

/** @returns the released lines that are gone, and that no upgrade step since that release names as code. */
export function unexplainedChanges({ release, released, current, changelog }) {
  const explained = new Set(
    stepsSince(release, changelog)
      .match(/`[^`\n]+`/g)
      ?.flatMap(namesIn),
  );
  const present = new Set(current);
  const exported = new Set(current.filter((line) => line.startsWith('export ')).map((line) => line.split(' ')[2]));
  return released.filter((line) => {
    const [kind, owner, name] = line.split(' ');
    // The entry for a removed export covers its members.
    const isCovered = kind === 'member' && !exported.has(owner);
    return !present.has(line) && !isCovered && !explained.has(name);
  });
}

/** The section Upgrading has a part for each release, the newest first. */
function stepsSince(release, changelog) {
  const parts = (changelog.split(/^## /m).find((section) => section.startsWith('Upgrading\n')) ?? '').split(/^### /m);
  return parts.slice(1, 1 + parts.findIndex((part) => part.startsWith(`From ${release}\n`))).join('');
}

/** `Owner.member`, `call()`, `'value'` and `name=value` all count, so that an entry can be precise. */
function namesIn(code) {
  return (
    code.match(/[\w.:-]+/g)?.flatMap((word) => [word, ...(/^[A-Z]\w+\.\w+$/.test(word) ? word.split('.') : [])]) ?? []
  );
}
