// SPDX-License-Identifier: Apache-2.0
/**
 * The properties of earlier releases that are gone. They are rejected, because ignoring one would change what a
 * deployment does.
 */
import { environmentNameOf } from './settings.ts';

type Values = Readonly<Record<string, string | undefined>>;

/** What to do instead of each. */
export const REMOVED_SETTINGS: Readonly<Record<string, string>> = {
  'aeron.archive.retention.interval': 'Delete it',
  'aeron.archive.scrub.interval': 'Delete it',
  'aeron.cluster.admission.ahead': 'Delete it',
  'aeron.cluster.peer.max.assembly.bytes': 'Delete it',
  'aeron.driver.peer.sparse.file': 'Set aeron.term.buffer.sparse.file instead',
  'aeron.topics.peers': 'Set aeron.topics.members (AERON_TOPICS_MEMBERS) instead',
};

export function removedSettingProblems(sources: {
  readonly environment?: Values;
  readonly properties?: Values;
}): string[] {
  return Object.entries(REMOVED_SETTINGS).flatMap(([property, advice]) => {
    const variable = environmentNameOf(property);
    const [name, value] =
      sources.environment?.[variable] === undefined
        ? [property, sources.properties?.[property]]
        : [variable, sources.environment[variable]];
    return value === undefined ? [] : `${name}=${value}: this setting was removed. ${advice}`;
  });
}
