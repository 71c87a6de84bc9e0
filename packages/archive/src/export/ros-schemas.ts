// SPDX-License-Identifier: Apache-2.0
/** A ROS schema in an MCAP file must define every type that it uses. See https://mcap.dev/spec/registry. */

/** Viewers know the time types without a definition. The other built-in types are in lower case. */
const KNOWN_TYPES = ['Time', 'Duration'];

/** @returns a type that the text uses, but does not define in a section of its own. */
export function findUndefinedType(text: string, encoding: string): string | undefined {
  const usage = encoding === 'ros2idl' ? /^[ \t]*#include[ \t]+["<]([\w/]+)\.idl/gm : /^[ \t]*([\w/]+)[ \t[]/gm;
  const namesIn = (pattern: RegExp): string[] => Array.from(text.matchAll(pattern), ([, name = '']) => name);
  // A type of the same package may be written without it, and `p/msg/A` is `p/A`.
  const defined = new Set([...KNOWN_TYPES, ...namesIn(/^(?:MSG|IDL):[ \t]*([\w/]+)/gm).map(lastPart)]);
  return namesIn(usage).find((name) => /^[A-Z]/.test(lastPart(name)) && !defined.has(lastPart(name)));
}

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('/') + 1);
}
