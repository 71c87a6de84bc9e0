// SPDX-License-Identifier: Apache-2.0
/** Checks the structure of a plain object before it is encoded, and finds how much room it needs. */
import { MAX_BYTES_PER_CHARACTER, throwInvalidField } from './checks.ts';
import type { SbeLayout } from './layout.ts';

const MAX_PREFIX_LENGTH = 8;

/** A layout, reduced to what each call needs. All shapes have the same properties, which keeps the walk fast. */
interface Shape {
  readonly names: readonly string[];
  readonly nameSet: ReadonlySet<string>;
  readonly composites: readonly Member[];
  readonly groups: readonly Member[];
  readonly dataNames: readonly string[];
  /** The length of the headers of the groups and the data. */
  readonly prefixesLength: number;
}

interface Member {
  readonly name: string;
  readonly shape: Shape;
  readonly elementBytes: number;
}

/** The names and indexes that lead to a value. It becomes text only for an error. */
type Path = (string | number)[];

const SHAPES = new WeakMap<SbeLayout, Shape>();

/**
 * Returns an upper bound for the encoded length of a message's groups and variable-length data. This function also
 * rejects properties that the layout does not have, at any depth. `set` checks the values later.
 */
export function maxVariableLength(name: string, layout: SbeLayout, values: unknown): number {
  let shape = SHAPES.get(layout);
  if (shape === undefined) {
    shape = shapeOf(layout);
    SHAPES.set(layout, shape);
  }
  return isRecord(values)
    ? measure(shape, values, [name])
    : throwInvalidField(name, 'encode values', values, 'an object');
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function shapeOf({ fields = [], groups = [], data = [] }: SbeLayout): Shape {
  const names = [...fields, ...groups, ...data].map(({ name }) => name);
  return {
    names,
    nameSet: new Set(names),
    composites: fields.flatMap(({ name, composite }) =>
      composite === undefined ? [] : [{ name, shape: shapeOf(composite), elementBytes: 0 }],
    ),
    groups: groups.map(({ name, elements, elementBytes }) => ({ name, shape: shapeOf(elements), elementBytes })),
    dataNames: data.map(({ name }) => name),
    prefixesLength: groups.reduce((sum, { headerLength }) => sum + headerLength, data.length * MAX_PREFIX_LENGTH),
  };
}

function measure(shape: Shape, values: Readonly<Record<string, unknown>>, path: Path): number {
  let position = 0;
  for (const name in values) {
    // Most objects list their fields in the order of the schema, which saves the lookup.
    if (name !== shape.names[position++] && !shape.nameSet.has(name) && Object.hasOwn(values, name)) {
      throw new RangeError(`unknown field ${format(path)}.${name}: the fields are ${shape.names.join(', ') || 'none'}`);
    }
  }
  for (const { name, shape: members } of shape.composites) {
    const value = values[name];
    if (value !== undefined && value !== null) {
      const composite = isRecord(value) ? value : throwInvalidField(format(path), name, value, 'an object');
      path.push(name);
      measure(members, composite, path);
      path.pop();
    }
  }
  let length = shape.prefixesLength;
  for (const group of shape.groups) {
    length += measureGroup(group, values[group.name] ?? [], path);
  }
  for (const name of shape.dataNames) {
    const value = values[name];
    if (typeof value === 'string') {
      length += value.length * MAX_BYTES_PER_CHARACTER;
    } else if (ArrayBuffer.isView(value)) {
      length += value.byteLength;
    }
  }
  return length;
}

function measureGroup({ name, shape, elementBytes }: Member, list: unknown, path: Path): number {
  if (!Array.isArray(list)) {
    throwInvalidField(format(path), name, list, 'an array');
  }
  const last = path.push(name, 0) - 1;
  let length = list.length * elementBytes;
  for (let index = 0; index < list.length; index++) {
    const element: unknown = list[index];
    path[last] = index;
    length += isRecord(element)
      ? measure(shape, element, path)
      : throwInvalidField(format(path.slice(0, -2)), `${name}[${index}]`, element, 'an object');
  }
  path.pop();
  path.pop();
  return length;
}

function format(path: Path): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);
}
