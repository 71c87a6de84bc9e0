// SPDX-License-Identifier: Apache-2.0
/** The XML elements of a schema file. Each element knows its file and line, so that errors can name them. */
import { parseXml, XmlElement, XmlError, XmlText } from '@rgrove/parse-xml';

/** A schema file. */
export interface SchemaFile {
  /** The path of the file, as error messages show it. */
  readonly path: string;
  readonly text: string;
}

/** Reads an included file. `from` is the path of the including file, and `href` is relative to its directory. */
export type ReadInclude = (href: string, from: string) => SchemaFile;

/** An invalid or unsupported schema construct. The message has two lines: what is wrong and where, and what to do. */
export class SchemaError extends Error {
  override readonly name = 'SchemaError';

  /** @param location file and line. */
  constructor(location: string, problem: string, advice: string) {
    super(`${location}: ${problem}\n${advice}`);
  }
}

/** Reading a schema and generating its code are recursive, so deeper nesting could overflow the stack. */
export const MAX_NESTING_DEPTH = 64;
export const NESTING_PROBLEM = `is nested more than ${MAX_NESTING_DEPTH} levels deep`;
export const NESTING_ADVICE = 'Use fewer levels of groups or composites.';

/** Receives a warning about a problem that does not prevent the use of the schema. */
export type Warn = (warning: SchemaError) => void;

/** One element of a schema file. */
export class Element {
  /** The tag name without its namespace prefix. */
  readonly tag: string;
  readonly children: readonly Element[];
  /** Text directly inside the element, with its whitespace. */
  readonly text: string;
  /** File and line. */
  readonly location: string;
  readonly #attributes: Readonly<Record<string, string>>;

  constructor(
    tag: string,
    attributes: Readonly<Record<string, string>>,
    children: readonly Element[],
    text: string,
    location: string,
  ) {
    this.tag = tag;
    this.#attributes = attributes;
    this.children = children;
    this.text = text;
    this.location = location;
  }

  /** Creates an error for a problem with this element. */
  error(problem: string, advice: string): SchemaError {
    const name = this.get('name');
    const label = name === undefined ? `<${this.tag}>` : `<${this.tag} name="${name}">`;
    return new SchemaError(this.location, `${label} ${problem}`, advice);
  }

  /** An attribute, or undefined if it is missing. */
  get(attribute: string): string | undefined {
    return this.#attributes[attribute];
  }

  /** A required attribute. */
  require(attribute: string): string {
    const value = this.get(attribute);
    if (value === undefined) {
      throw this.error(`has no ${attribute}`, `Add the attribute ${attribute}="…".`);
    }
    return value;
  }

  /** Reads an attribute as a non-negative integer. Returns `fallback` if the attribute is missing. */
  integer(attribute: string, fallback?: number): number {
    const value = fallback === undefined ? this.require(attribute) : (this.get(attribute) ?? String(fallback));
    if (!/^\+?\d{1,10}$/.test(value)) {
      throw this.error(`has an invalid ${attribute}: "${value}"`, 'Use a non-negative integer.');
    }
    return Number(value);
  }

  /** The name in the schema. */
  get name(): string {
    return this.require('name');
  }

  /** The name as a valid identifier for generated code. Invalid characters are replaced with `_`. */
  get identifier(): string {
    return this.name.replace(/\W/g, '_').replace(/^(?=\d|$|__proto__$)/, '_');
  }

  /** Returns the children with one of these tags. Others cause only a warning, because sbe-tool ignores them. */
  childrenOf(tags: readonly string[], warn: Warn): Element[] {
    for (const child of this.children.filter(({ tag }) => !tags.includes(tag))) {
      warn(child.error('is ignored', `Allowed here: ${tags.map((tag) => `<${tag}>`).join(', ')}.`));
    }
    return this.children.filter(({ tag }) => tags.includes(tag));
  }

  /** The element's description, as one line that is safe to put in a comment. */
  get doc(): string {
    const text = (this.get('description') ?? '').replace(/\s+/g, ' ').replaceAll('*/', '*\\/').trim();
    const sentence = text === '' || /[.!?]$/.test(text) ? text : `${text}.`;
    const deprecated = this.get('deprecated')?.replace(/\W/g, '');
    return deprecated === undefined ? sentence : `${sentence} @deprecated Since version ${deprecated}.`.trim();
  }
}

/** Parses a schema file and those that it includes. @throws SchemaError */
export function readElements(
  file: SchemaFile,
  readInclude: ReadInclude,
  includeChain: readonly string[] = [],
  depth = 0,
): Element {
  const { root } = parse(file);
  if (root === null) {
    throw new SchemaError(
      `${file.path}:1`,
      'the file has no root element',
      'Start the schema with <sbe:messageSchema>.',
    );
  }
  const paths = [...includeChain, file.path];
  let position = 0;
  let line = 1;
  // Converts the XML nodes to elements. It visits them in document order, and counts lines as it goes.
  const read = (node: XmlElement, nodeDepth: number): Element => {
    for (; position < node.start; position++) {
      line += file.text[position] === '\n' ? 1 : 0;
    }
    const location = `${file.path}:${line}`;
    const tag = node.name.replace(/^.*:/, '');
    const emptyElement = new Element(tag, node.attributes, [], '', location);
    if (nodeDepth > MAX_NESTING_DEPTH) {
      throw emptyElement.error(NESTING_PROBLEM, NESTING_ADVICE);
    }
    if (tag === 'include') {
      return readElements(readIncluded(emptyElement, readInclude, paths), readInclude, paths, nodeDepth);
    }
    const children = node.children
      .filter((child) => child instanceof XmlElement)
      .map((child) => read(child, nodeDepth + 1));
    return new Element(tag, node.attributes, children, directTextOf(node), location);
  };
  return read(root, depth);
}

function parse({ path, text }: SchemaFile): ReturnType<typeof parseXml> {
  try {
    const declaredEntities = Array.from(text.matchAll(/<!ENTITY\s+(\S+)\s+(["'])([^<&]*?)\2\s*>/g));
    const resolveUndefinedEntity = (entity: string): string | undefined =>
      declaredEntities.find(([, name]) => entity === `&${name};`)?.[3];
    return parseXml(text, { includeOffsets: true, resolveUndefinedEntity });
  } catch (error) {
    if (error instanceof XmlError) {
      const [reason = ''] = error.message.split('\n');
      throw new SchemaError(`${path}:${error.line}`, 'the file is not well-formed XML', reason);
    }
    // The parser is recursive too, and has no limit of its own.
    throw error instanceof RangeError
      ? new SchemaError(`${path}:1`, `an element ${NESTING_PROBLEM}`, NESTING_ADVICE)
      : error;
  }
}

function directTextOf({ children }: XmlElement): string {
  return children.map((child) => (child instanceof XmlText ? child.text : '')).join('');
}

/** @param includeChain the paths of the including files, outermost first, to detect include cycles. */
function readIncluded(element: Element, readInclude: ReadInclude, includeChain: readonly string[]): SchemaFile {
  const href = element.require('href');
  if (element.get('xpointer') !== undefined) {
    throw element.error(
      'has an xpointer, which is not supported',
      'Move the elements to include into a separate file.',
    );
  }
  let included: SchemaFile;
  try {
    included = readInclude(href, includeChain.at(-1) as string);
  } catch (error) {
    throw element.error(`cannot include ${href}`, error instanceof Error ? error.message : String(error));
  }
  if (includeChain.includes(included.path)) {
    throw element.error(`includes ${href}, which includes this file`, 'Remove one of the two includes.');
  }
  return included;
}
