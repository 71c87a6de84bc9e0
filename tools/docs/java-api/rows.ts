// SPDX-License-Identifier: Apache-2.0
/**
 * The form of the tables that map Java's API to this implementation's API. A list of names is one string, separated by
 * white space. Advice puts our names in braces, so that a test can look them up: `{client:Aeron.connect}` is a member
 * of an export of `@aeron/client`, and `{close}` is a member of the class that the row belongs to.
 */

/** Names that we don't have, or have with other arguments, and what to do instead. */
export type AdviceRow = readonly [javaNames: string, advice: string];

/** The public classes of a Java package and of its sub-packages. */
export interface PackageMap {
  readonly title: string;
  readonly java: string;
  /** The classes that we export under Java's name, by entry. */
  readonly same: Readonly<Record<string, string>>;
  readonly other: readonly AdviceRow[];
}

/** The public methods and constants of a class that applications call. */
export interface ClassMap {
  readonly java: string;
  /** The entry and the name of the counterpart, such as `client:Aeron`. */
  readonly ours: string;
  /** The members with Java's name. Those that are methods here end in `()`. */
  readonly same: string;
  /** The name `new` stands for the constructors. */
  readonly other: readonly AdviceRow[];
  /** How the members with Java's name behave differently. */
  readonly differences?: readonly string[];
}

export const REFERENCE = /\{(?:([\w/-]+):)?([\w.]+)\}/g;

export function namesOf(list: string): string[] {
  return list.match(/\S+/g) ?? [];
}

/** Turns `io.aeron.Aeron.Context` into `Aeron.Context`. */
export function withoutPackage(javaName: string): string {
  return javaName.replace(/^[a-z.]+/, '');
}

// Advice that several rows share.
export const LEAVE_OUT = 'Omit these. The component manages them internally.';
export const READ_COUNTERS = 'Read these [counters](COUNTERS.md) with {client:Aeron.countersReader}.';
export const CLOSE_YOUR_OWN =
  'The client closes an `Aeron` instance only if it created that instance. If you pass one in, close it yourself with `await using`.';
export const WAITING = 'Omit this. The client returns promises instead of blocking.';
