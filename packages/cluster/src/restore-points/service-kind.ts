// SPDX-License-Identifier: Apache-2.0
/**
 * Recognises the data of a typed service, so that tools suggest only commands that the service supports. Use the result
 * only for advice, because any other service could write the same bytes. See docs/reference/FORMATS.md.
 */
import { FORMATS, skipPackedValues } from '@aeron/core/internal';

/** The MessagePack marker of a 7-element array, which starts a typed service's first version message. */
const FIRST_VERSION_MARKER = 0x97;
const MAGIC_SEARCH_LENGTH = 32;

/** Whether a typed service wrote the snapshot. @param message the first message of the snapshot's body. */
export function isTypedSnapshot(message: Uint8Array): boolean {
  return Buffer.from(message.subarray(0, MAGIC_SEARCH_LENGTH)).includes(FORMATS.typedSnapshot.magic);
}

/** Whether this is the version message that a typed service appends at the start of its log. */
export function isFirstVersionMessage(message: Uint8Array): boolean {
  return message[0] === FIRST_VERSION_MARKER && skipPackedValues(message, 0, message.length, 1) === message.length;
}

export function listsTopicFile(text: string): boolean {
  return /\btopic-\d+-\d+\.seg\b/.test(text);
}
