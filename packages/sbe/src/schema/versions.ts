// SPDX-License-Identifier: Apache-2.0
/** Works out how the fixed fields of a message or group were laid out in earlier versions of the schema. */
import type { BlockHistory, HeaderNumber } from '../model/model.ts';
import type { Element, Warn } from './element.ts';

/** A `<field>`, which may be a constant, with its place in the current version. */
export interface PlacedField {
  readonly element: Element;
  readonly sinceVersion: number;
  readonly offset: number;
  /** Bytes. A constant has none. */
  readonly length: number;
  /** The last version that added a member to the field's composite. */
  readonly extendedInVersion: number;
}

/**
 * Lays the fields out again for each earlier version, without those that came later. A schema does not record the
 * earlier values of a `blockLength` attribute, so the attribute counts for all versions.
 *
 * @param inHeader the number in the header that holds the length of the block.
 */
export function historyOf(
  block: Element,
  fields: readonly PlacedField[],
  inHeader: HeaderNumber,
  warn: Warn,
): BlockHistory {
  const stated = block.integer('blockLength', 0);
  const earlierLengths: { beforeVersion: number; blockLength: number }[] = [];
  const obstacles = fields
    .filter(({ extendedInVersion, sinceVersion }) => extendedInVersion > sinceVersion)
    .map(({ element, extendedInVersion }) => ({
      beforeVersion: extendedInVersion,
      reason: `the composite of the field ${element.name} had fewer members`,
    }));
  const changes = [...new Set(fields.map(({ sinceVersion }) => sinceVersion))].filter((version) => version > 0);
  for (const beforeVersion of changes.sort((a, b) => a - b)) {
    let end = 0;
    for (const { element, offset, length } of fields.filter(({ sinceVersion }) => sinceVersion < beforeVersion)) {
      end = element.integer('offset', 0) || end;
      if (end !== offset && length > 0) {
        obstacles.push({ beforeVersion, reason: `a newer field has moved the field ${element.name}` });
      }
      end += length;
    }
    const blockLength = stated || end;
    earlierLengths.push({ beforeVersion, blockLength });
    if (inHeader.constant !== undefined && inHeader.constant !== blockLength) {
      obstacles.push({ beforeVersion, reason: `the header of ${block.name} has a constant blockLength` });
    }
  }
  const last = fields.at(-1);
  if (last !== undefined && last.sinceVersion > 0 && last.length > 0 && stated === last.offset + last.length) {
    warn(
      block.error(
        `has a blockLength that ends with the newer field ${last.element.name}, and earlier versions are written with this length too`,
        'If they had a shorter block, remove the attribute.',
      ),
    );
  }
  return { earlierLengths, obstacles };
}
