// SPDX-License-Identifier: Apache-2.0
/** Builds snippets of TypeScript source, as arrays of lines. The formatter indents them later. */

/** Prepends a one-line docstring to the lines, unless `doc` is empty. */
export function withDocComment(doc: string, lines: readonly string[]): string[] {
  return doc === '' ? [...lines] : [`/** ${doc} */`, ...lines];
}

/** Emits a getter that returns `expression`. */
export function getter(name: string, type: string, expression: string, doc = ''): string[] {
  return withDocComment(doc, [`get ${name}(): ${type} {`, `return ${expression};`, '}']);
}

/** Emits a setter with these statements. */
export function setter(name: string, type: string, statements: readonly string[]): string[] {
  return [`set ${name}(value: ${type}) {`, ...statements, '}'];
}

/** Emits a function or method with this signature. */
export function body(signature: string, statements: readonly string[], doc = ''): string[] {
  return withDocComment(doc, [`${signature} {`, ...statements, '}']);
}

/** Emits statements that run only if the message is older than `sinceVersion`. Emits nothing for version 0. */
export function ifOlderThan(sinceVersion: number, ...statements: readonly string[]): string[] {
  return sinceVersion === 0 ? [] : [`if (this.actingVersion < ${sinceVersion}) {`, ...statements, '}'];
}

/** Joins the lines of class members, with an empty line between two members. */
export function joinMembers(blocks: readonly (readonly string[])[]): string[] {
  return blocks.flatMap((block, index) => (index === 0 ? block : ['', ...block]));
}

/** Sorts file names as the formatter sorts imports, which ignores the file extension. */
export function sortByModuleName(fileNames: readonly string[]): string[] {
  const key = (name: string): string => name.replace(/\.ts$/, '');
  return [...fileNames].sort((a, b) => (key(a) < key(b) ? -1 : 1));
}
