// SPDX-License-Identifier: Apache-2.0
/** A directory of `packages`. */
export interface PackageInfo {
  readonly name: string;
  /** Path from the root of the repository. */
  readonly directory: string;
  /** Not published. */
  readonly isPrivate: boolean;
  /** Sibling packages that its package.json lists as dependencies. */
  readonly imports: readonly string[];
  /** Source files that `exports` exposes, without directory and extension: `index`, `internal`, … */
  readonly entryPoints: readonly string[];
  /** Those whose name does not start with `internal`. Each has an API report. */
  readonly publicEntryPoints: readonly string[];
}

/** All packages, each after the ones that it depends on. */
export function readPackages(root: string): PackageInfo[];
