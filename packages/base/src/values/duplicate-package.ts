// SPDX-License-Identifier: Apache-2.0
/** Recognises objects from a second copy of an Aeron package, for which `instanceof` fails. */

import { AeronError } from './aeron-error.ts';
import { joinMessages, withFields } from './message-text.ts';

/**
 * Throws if `value` is an instance of one of `classes`, but comes from a second copy of the package. A hot path calls
 * this only when it is about to reject the value anyway.
 *
 * @param classes each class returns its name from a `Symbol.for('aeron.class')` getter, because bundlers rename
 *   classes.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkDuplicatePackage(value: unknown, ...classes: readonly { readonly prototype: object }[]): void {
  const name = classNameOf(value);
  const localClass = classes.find(({ prototype }) => classNameOf(prototype) === name);
  if (localClass !== undefined && !Object.prototype.isPrototypeOf.call(localClass.prototype, Object(value))) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      joinMessages([
        withFields`duplicate @aeron package: the object was created by a second copy of the package: class=${name}.`,
        'Install each package only once (npm dedupe), and bundle either all @aeron packages or none',
      ]),
    );
  }
}

function classNameOf(value: unknown): string | undefined {
  return Object(value)[Symbol.for('aeron.class')];
}
