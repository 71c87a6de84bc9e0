// SPDX-License-Identifier: Apache-2.0
/** Makes the schema of an earlier version, by deleting what later versions have added. */

const TAG = /<(\/?)(\w[^<>]*)>/g;

/** @param xml an evolved result of `randomSchema`, in which each element has an end tag, except `<remark/>`. */
export function earlierSchema(xml: string, version: number): string {
  const isNewer = (attributes: string): boolean => Number(/ sinceVersion="(\d+)"/.exec(attributes)?.[1]) > version;
  let result = '';
  let from = 0;
  /** How many elements are open inside a deleted one, itself included. */
  let depth = 0;
  for (const { 0: text, 1: slash, 2: attributes = '', index } of xml.matchAll(TAG)) {
    if (depth > 0) {
      depth += slash === '' ? 1 : -1;
      from = index + text.length;
    } else if (isNewer(attributes)) {
      result += xml.slice(from, index);
      depth = 1;
    }
  }
  return (result + xml.slice(from)).replace(/ version="\d+"/, ` version="${version}"`);
}
