// SPDX-License-Identifier: Apache-2.0
/** The type of bytes, for code that runs in Node and in browsers. */

/** A `Buffer` in Node and Bun. In a browser it is a `Uint8Array` whose `toString()` decodes UTF-8 too. */
export type Bytes = typeof globalThis extends {
  Buffer: {
    /** Derives the type of Node's Buffer without naming it, so that a project needs no Node typings. */
    isBuffer(value: unknown): value is infer NodeBuffer;
  };
}
  ? NodeBuffer
  : Uint8Array;
