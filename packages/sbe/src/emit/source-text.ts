// SPDX-License-Identifier: Apache-2.0
/** Snippets of TypeScript source, as lines. The formatter indents them. */

/** The lines with a one-line docstring above them; without one if `doc` is empty. */
export function withDocComment(doc: string, lines: readonly string[]): string[] {
  return doc === '' ? [...lines] : [`/** ${doc} */`, ...lines];
}

/** A property that returns `expression`. */
export function getter(name: string, type: string, expression: string, doc = ''): string[] {
  return withDocComment(doc, [`get ${name}(): ${type} {`, `return ${expression};`, '}']);
}

/** A setter of a property. */
export function setter(name: string, type: string, statements: readonly string[]): string[] {
  return [`set ${name}(value: ${type}) {`, ...statements, '}'];
}

/** A function or method with this signature. */
export function body(signature: string, statements: readonly string[], doc = ''): string[] {
  return withDocComment(doc, [`${signature} {`, ...statements, '}']);
}

/** The lines of the members, with an empty line between them. */
export function joinMembers(blocks: readonly (readonly string[])[]): string[] {
  return blocks.flatMap((block, index) => (index === 0 ? block : ['', ...block]));
}

/** Sorts file names as the formatter sorts imports, which ignores the file extension. */
export function byModule(fileNames: readonly string[]): string[] {
  const key = (name: string): string => name.replace(/\.ts$/, '');
  return [...fileNames].sort((a, b) => (key(a) < key(b) ? -1 : 1));
}
