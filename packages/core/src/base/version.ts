// SPDX-License-Identifier: Apache-2.0
/** The version of this implementation. All packages have the same version. */

declare const AERON_BUILD_COMMIT: string | undefined;

/** The version of all packages. A test checks that it matches each `package.json`. */
export const VERSION = '0.5.0';

/** The version as numbers: `[major, minor, patch]`. */
export const VERSION_PARTS: readonly [major: number, minor: number, patch: number] = [0, 5, 0];

/** Abbreviated id of the commit that was built; `unknown` outside of a repository. */
export const COMMIT: string = typeof AERON_BUILD_COMMIT === 'string' ? AERON_BUILD_COMMIT : 'unknown';
