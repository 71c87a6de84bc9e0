// SPDX-License-Identifier: Apache-2.0
/** Emits code that depends on the schema version in which a message is written. */
import type { Block, BlockHistory, Message } from '../model/model.ts';

/**
 * Returns the schema versions in which the layout of a message changed, in ascending order from 0. For this
 * repository's internal schemas, it returns only the current version, because no other version is ever written.
 */
export function layoutVersions(message: Message): number[] {
  const changes = (block: Block): number[] => [
    ...(block.history?.earlierLengths ?? []).map(({ beforeVersion }) => beforeVersion),
    ...[...block.groups, ...block.data].map(({ sinceVersion }) => sinceVersion),
    ...block.groups.flatMap(changes),
  ];
  const { isUserSchema, version } = message.schema;
  return isUserSchema ? [...new Set([0, ...changes(message)])].sort((a, b) => a - b) : [version];
}

/** The length of the fixed fields in a version, in bytes. */
export function blockLengthIn({ blockLength, history }: Block, version: number): number {
  return history?.earlierLengths.find(({ beforeVersion }) => version < beforeVersion)?.blockLength ?? blockLength;
}

/** Source text for a range of schema versions: from the previous variant's `beforeVersion` to just below this one's. */
interface Variant {
  readonly beforeVersion: number;
  readonly text: string;
}

/**
 * Computes source text for each version. Returns the current text, and each earlier version's text that differs from
 * the text of the following version.
 */
export function variantsOf(
  versions: readonly number[],
  textForVersion: (version: number) => string,
): { earlier: Variant[]; current: string } {
  const texts = versions.map(textForVersion);
  const earlier = versions
    .slice(1)
    .map((beforeVersion, index) => ({ beforeVersion, text: texts[index] ?? '' }))
    .filter(({ text }, index) => text !== texts[index + 1]);
  return { earlier, current: texts.at(-1) ?? '' };
}

/** Emits a conditional expression on the version in `variable`, or a plain one if it is the same in all versions. */
export function byVersion(
  versions: readonly number[],
  expressionForVersion: (version: number) => string,
  variable = 'this.actingVersion',
): string {
  const { earlier, current } = variantsOf(versions, expressionForVersion);
  return earlier.map(({ beforeVersion, text }) => `${variable} < ${beforeVersion} ? ${text} : `).join('') + current;
}

/** Like {@link byVersion}, for statements. */
export function statementsByVersion(
  versions: readonly number[],
  statementsForVersion: (version: number) => readonly string[],
): string[] {
  const { earlier, current } = variantsOf(versions, (version) => statementsForVersion(version).join('\n'));
  const branches = [
    ...earlier.map(({ beforeVersion, text }) => `if (this.actingVersion < ${beforeVersion}) {\n${text}\n}`),
    ...(current === '' ? [] : [earlier.length === 0 ? current : `{\n${current}\n}`]),
  ];
  return branches.length === 0 ? [] : [branches.join(' else ')];
}

/** Emits the statement that rejects a `version` in which the message can't be written. */
export function emitWritableVersionCheck(message: Message): string {
  const { name, schema, sinceVersion } = message;
  const breakingChangesOf = (block: Block): BlockHistory['breakingChanges'] => [
    ...(block.history?.breakingChanges ?? []),
    ...block.groups.flatMap((group) =>
      breakingChangesOf(group).filter(({ beforeVersion }) => beforeVersion > group.sinceVersion),
    ),
  ];
  const hasConstantVersion = schema.header.version.constant !== undefined;
  const [lastBreakingChange] = [
    { beforeVersion: sinceVersion, reason: 'the message did not exist' },
    { beforeVersion: hasConstantVersion ? schema.version : 0, reason: 'the header has a constant version' },
    ...breakingChangesOf(message),
  ].sort((a, b) => b.beforeVersion - a.beforeVersion);
  const oldestVersionArguments = lastBreakingChange?.beforeVersion
    ? `, ${lastBreakingChange.beforeVersion}, ${JSON.stringify(lastBreakingChange.reason)}`
    : '';
  return `checkWritableVersion('${name}', version, SCHEMA_VERSION${oldestVersionArguments});`;
}

/** Emits the statement that rejects a received message if it did not exist yet in the version in its header. */
export function emitMessageExistsCheck({ name, schema, sinceVersion }: Message): string[] {
  return sinceVersion === 0 || schema.header.version.constant !== undefined
    ? []
    : [`checkVersion('${name}', 'fields', this.actingVersion, ${sinceVersion});`];
}
