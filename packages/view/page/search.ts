// SPDX-License-Identifier: Apache-2.0
/** Filters streams and recordings by the text that the user typed. Pure. */

export interface Searchable {
  /** The ids and names of the item, the most specific first. */
  readonly names: readonly (string | number | undefined)[];
  /** Other text that describes the item. */
  readonly text: string;
}

/**
 * Returns the items that contain each word of the filter. Those with an id or a name that equals the filter come first,
 * and the order is otherwise kept. A number matches only a whole number in the text, because ports and process ids
 * contain most short numbers.
 */
export function search<T>(items: readonly T[], filter: string, describe: (item: T) => Searchable): readonly T[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) {
    return items;
  }
  const matchers = words.map((word): ((text: string) => boolean) => {
    const pattern = /^\d+$/.test(word) ? new RegExp(`(?<!\\d)${word}(?!\\d)`) : undefined;
    return (text) => pattern?.test(text) ?? text.includes(word);
  });
  const phrase = words.join(' ');
  return items
    .flatMap((item) => {
      const { names: given, text } = describe(item);
      const names = given.map((name) => String(name ?? '').toLowerCase());
      const all = `${names.join('\n')}\n${text.toLowerCase()}`;
      const rank = names.includes(phrase) ? names.indexOf(phrase) : Number.MAX_SAFE_INTEGER;
      return matchers.every((matches) => matches(all)) ? { item, rank } : [];
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}
