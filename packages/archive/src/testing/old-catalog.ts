// SPDX-License-Identifier: Apache-2.0
/** For tests: converts a current catalog to the format that Java Aeron wrote before release 1.32. */

const HEADER_LENGTH = 32;
const OLD_ENTRY_LENGTH = 1024;
const VERSION_2 = 2 << 16;

/** In the old format, entries are 1024 bytes each, and the header holds only the version and that entry length. */
export function toOldCatalogFormat(content: Uint8Array): Uint8Array {
  const current = new DataView(content.buffer, content.byteOffset, content.byteLength);
  const entries: Uint8Array[] = [];
  for (let offset = HEADER_LENGTH; offset < content.length;) {
    const length = current.getInt32(offset, true) + HEADER_LENGTH;
    if (length === HEADER_LENGTH) {
      break;
    }
    entries.push(content.subarray(offset, offset + length));
    offset += length;
  }
  const old = new Uint8Array((entries.length + 1) * OLD_ENTRY_LENGTH);
  const view = new DataView(old.buffer);
  view.setInt32(0, VERSION_2, true);
  view.setInt32(4, OLD_ENTRY_LENGTH, true);
  for (const [index, entry] of entries.entries()) {
    const offset = (index + 1) * OLD_ENTRY_LENGTH;
    old.set(entry, offset);
    view.setInt32(offset, OLD_ENTRY_LENGTH - HEADER_LENGTH, true);
  }
  return old;
}
