// SPDX-License-Identifier: Apache-2.0
/** Lists the public classes of a jar and their public members, with the JDK's `jar` and `javap`. */
import { execFileSync } from 'node:child_process';

/** The methods and fields of a class by name. A numeric constant has its value. */
export type JavaMembers = ReadonlyMap<string, number | undefined>;

/** Every Java object has these methods. */
const OBJECT_METHODS = ['clone', 'equals', 'hashCode', 'toString'];

/** @returns the classes whose paths in the jar match, by names such as `io.aeron.Aeron.Context`. */
export function publicClasses(jar: string, paths: RegExp): Map<string, JavaMembers> {
  const run = (program: string, args: readonly string[]): string =>
    execFileSync(program, ['-J-XX:TieredStopAtLevel=1', ...args], { encoding: 'utf8', maxBuffer: 2 ** 26 });
  const files = run('jar', ['tf', jar]).match(/^.+(?=\.class$)/gm) ?? [];
  const listing = run('javap', ['-public', '-constants', '-cp', jar, ...files.filter((path) => paths.test(path))]);
  const classes = listing.matchAll(/^public .*?(?:class|interface) ([\w.$]+).*\n((?: .*\n)*)/gm);
  return new Map(Array.from(classes, ([, name = '', body = '']) => [name.replaceAll('$', '.'), membersOf(body)]));
}

function membersOf(body: string): JavaMembers {
  const members = [...body.matchAll(/^[^(=\n]* (\w+)(?:[(;]| = (-?\d+)?)/gm)];
  return new Map(
    members
      .filter(([, name = '']) => !OBJECT_METHODS.includes(name))
      .map(([, name = '', value]) => [name, value === undefined ? undefined : Number(value)]),
  );
}
