// SPDX-License-Identifier: Apache-2.0
/** The public SBE entry point: what generated code imports, and the message router. It does not depend on Node. */
export { AtomicBuffer } from '@aeron/core/internal-portable';
export {
  checkAbsent,
  checkBoolean,
  checkBytes,
  checkChar,
  checkDecodedText,
  checkDouble,
  checkElements,
  checkEnum,
  checkFloat,
  checkInt64,
  checkInteger,
  checkObject,
  checkText,
  checkVersion,
  checkWritableVersion,
  hasFlag,
} from './sbe/checks.ts';
export * from './sbe/flyweight.ts';
export * from './sbe/json.ts';
export type * from './sbe/layout.ts';
export {
  decodeMessage,
  encodeMessage,
  invalidMessage,
  type SbeEncodeOptions,
  type SbeMessageType,
  type SbeWritable,
} from './sbe/plain-objects.ts';
export * from './sbe/router.ts';
