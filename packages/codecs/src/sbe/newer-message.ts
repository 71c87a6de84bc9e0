// SPDX-License-Identifier: Apache-2.0
/**
 * Detects messages from a newer release of this project. The messages that this project adds belong to Aeron's schemas,
 * so it can't increase the schema version for them. Instead, a message that older releases must not misread gets a new
 * template id. See docs/internals/typed-services.md#formats.
 */
import { type AeronError, type AtomicBuffer, formatTooNewError, withFields } from '@aeron/core/internal';
import type { SbeSchema } from './router.ts';

const FIRST_EXTENSION_TEMPLATE_ID = 1000;
const templateIdsBySchema = new WeakMap<SbeSchema, ReadonlySet<number>>();

/**
 * Detects a message from a newer release of this project: its template id is in the range that this project uses, but
 * is unknown to this release.
 *
 * @returns an error for such a message, and otherwise undefined.
 */
export function newerMessageError(
  schema: SbeSchema,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): AeronError | undefined {
  const { header, id } = schema;
  const templateId = length < header.length ? 0 : header.templateId(buffer, offset);
  return templateId < FIRST_EXTENSION_TEMPLATE_ID ||
    header.schemaId(buffer, offset) !== id ||
    templateIdsOf(schema).has(templateId)
    ? undefined
    : formatTooNewError(withFields`schemaId=${id} templateId=${templateId}`);
}

/** Throws AeronError FORMAT_TOO_NEW if the message comes from a newer release of this project. */
export function checkMessageNotNewer(schema: SbeSchema, buffer: AtomicBuffer, offset: number, length: number): void {
  const error = newerMessageError(schema, buffer, offset, length);
  if (error !== undefined) {
    throw error;
  }
}

function templateIdsOf(schema: SbeSchema): ReadonlySet<number> {
  let ids = templateIdsBySchema.get(schema);
  if (ids === undefined) {
    ids = new Set(Object.values(schema.messages).map(({ templateId }) => templateId));
    templateIdsBySchema.set(schema, ids);
  }
  return ids;
}
