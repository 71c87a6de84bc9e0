// SPDX-License-Identifier: Apache-2.0
/** For tests that break the product on purpose. `jest.restoreAllMocks` repairs it. */

/** Puts a function in place of a method. It gets the original method, bound to the object. */
export function replace<Target extends object>(
  prototype: Target,
  name: keyof Target & string,
  // biome-ignore lint/suspicious/noExplicitAny: each method has other parameters
  sabotage: (this: Target, original: (...args: any[]) => any, ...args: any[]) => unknown,
): void {
  const original = prototype[name] as (...args: unknown[]) => unknown;
  jest.spyOn(prototype as Record<string, typeof original>, name).mockImplementation(function (this: Target, ...args) {
    return sabotage.call(this, original.bind(this), ...args);
  });
}
