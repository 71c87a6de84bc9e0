// SPDX-License-Identifier: Apache-2.0
/**
 * Determines how the fixed fields of a message or group were laid out in earlier versions of the schema, and warns
 * about the changes that old readers misread.
 */
import type { BlockHistory, HeaderField } from '../model/model.ts';
import type { Element, Warn } from './element.ts';

const ADD_AT_END_ADVICE = 'Add a new <field> after the existing fields, or add a new message.';

/** A `<field>`, which may be a constant, with its position in the current version. */
export interface PositionedField {
  readonly element: Element;
  readonly sinceVersion: number;
  readonly offset: number;
  /** Length in bytes. 0 for a constant. */
  readonly length: number;
  /** The last version that added a member to the field's composite. */
  readonly extendedInVersion: number;
}

/**
 * Computes the block's layout in each earlier schema version, by leaving out the fields that were added later. A schema
 * does not record earlier values of a `blockLength` attribute, so that attribute applies to all versions.
 *
 * @param blockLengthField the header field that holds the block length.
 */
export function historyOf(
  block: Element,
  fields: readonly PositionedField[],
  blockLengthField: HeaderField,
  warn: Warn,
): BlockHistory {
  const declaredLength = block.integer('blockLength', 0);
  const earlierLengths: { beforeVersion: number; blockLength: number }[] = [];
  const breakingChanges = fields
    .filter(({ extendedInVersion, sinceVersion }) => extendedInVersion > sinceVersion)
    .map(({ element, extendedInVersion }) => ({
      beforeVersion: extendedInVersion,
      reason: `the composite of the field ${element.name} had fewer members`,
    }));
  const versionsWithNewFields = [...new Set(fields.map(({ sinceVersion }) => sinceVersion))].filter(
    (version) => version > 0,
  );
  for (const beforeVersion of versionsWithNewFields.sort((a, b) => a - b)) {
    let end = 0;
    for (const { element, offset, length } of fields.filter(({ sinceVersion }) => sinceVersion < beforeVersion)) {
      end = element.integer('offset', 0) || end;
      if (end !== offset && length > 0) {
        breakingChanges.push({ beforeVersion, reason: `a newer field moved the field ${element.name}` });
      }
      end += length;
    }
    const blockLength = declaredLength || end;
    earlierLengths.push({ beforeVersion, blockLength });
    if (blockLengthField.constant !== undefined && blockLengthField.constant !== blockLength) {
      breakingChanges.push({ beforeVersion, reason: `the header of ${block.name} has a constant blockLength` });
    }
  }
  for (const { beforeVersion, reason } of breakingChanges) {
    warn(block.error(`is incompatible with the versions before ${beforeVersion}: ${reason}`, ADD_AT_END_ADVICE));
  }
  const last = fields.at(-1);
  if (last !== undefined && last.sinceVersion > 0 && last.length > 0 && declaredLength === last.offset + last.length) {
    warn(
      block.error(
        `has a blockLength that ends with the newer field ${last.element.name}, so messages for earlier schema versions are written with this length too`,
        'If the earlier versions had a shorter block, remove the blockLength attribute.',
      ),
    );
  }
  return { earlierLengths, breakingChanges };
}

/** A `<group>` or `<data>` element. `sinceVersion` is 0 if it was added with the enclosing message or group. */
export interface VariableLengthPart {
  readonly element: Element;
  readonly sinceVersion: number;
}

/**
 * Warns about each new group or data element that an old reader can't skip. SBE 1.0 gives a reader the length of the
 * fixed fields only, so the reader mistakes an unknown group or data element for the next element that it knows.
 */
export function warnAboutNewParts(block: Element, parts: readonly VariableLengthPart[], warn: Warn): void {
  for (const [index, { element, sinceVersion }] of parts.entries()) {
    const olderFollowingPart = parts.slice(index + 1).find((later) => later.sinceVersion < sinceVersion);
    const misreadPartName =
      block.tag === 'group' ? `what follows the first element of ${block.name}` : olderFollowingPart?.element.name;
    if (sinceVersion > 0 && misreadPartName !== undefined) {
      warn(
        element.error(
          `is new in version ${sinceVersion}, so readers of earlier versions misread ${misreadPartName}`,
          'Add a group or data element only at the very end of a message, or upgrade all readers before any writer.',
        ),
      );
    }
  }
}
