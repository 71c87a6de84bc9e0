// SPDX-License-Identifier: Apache-2.0
/** Messages as the reference's tools print them: `[Name](sbeTemplateId=…|…):field=value|text='value'`. */

/** The fields that identify a message in the text. */
export interface SbeTextRow {
  readonly name: string;
  readonly templateId: number;
  readonly schemaId: number;
  readonly schemaVersion: number;
  readonly blockLength: number;
}

/** @param fields in the order of the schema. */
export function sbeText(row: SbeTextRow, fields: object): string {
  const { name, templateId, schemaId, schemaVersion, blockLength } = row;
  const ids = `sbeTemplateId=${templateId}|sbeSchemaId=${schemaId}|sbeSchemaVersion=${schemaVersion}`;
  const values = Object.entries(fields).map(
    ([key, value]) => `${key}=${typeof value === 'string' ? `'${value}'` : value}`,
  );
  return `[${name}](${ids}|sbeBlockLength=${blockLength}):${values.join('|')}`;
}
