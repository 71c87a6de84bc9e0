// SPDX-License-Identifier: Apache-2.0
/** Compiles the Java programs if a JDK and Maven are available, and knows how to run them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileJava, JAVA_AERON_VERSION, missingTools } from '../../../tests/support/maven.ts';

/** Relative to bench/dist. */
const PROJECT = fileURLToPath(new URL('../java', import.meta.url));
const CLASSPATH_FILE = 'target/classpath.txt';

/** How to run the Java programs, or the reason why that is not possible. */
export type JavaPrograms =
  { readonly options: readonly string[]; readonly main: string } | { readonly missing: string };

/** Compiles the programs. */
export function prepareJavaPrograms(): JavaPrograms {
  const missing = missingTools();
  if (missing !== undefined) {
    return { missing };
  }
  try {
    compileJava(PROJECT, JAVA_AERON_VERSION, CLASSPATH_FILE);
  } catch (error) {
    const reason = /\[ERROR\].*/.exec(String(error)) ?? error;
    return { missing: `Maven could not compile against io.aeron:aeron-all:${JAVA_AERON_VERSION} (${reason})` };
  }
  return { options: javaOptions(), main: 'bench.Programs' };
}

function javaOptions(): string[] {
  const dependencies = readFileSync(join(PROJECT, CLASSPATH_FILE), 'utf8').trim();
  const open = ['java.base/jdk.internal.misc=ALL-UNNAMED', 'java.base/sun.nio.ch=ALL-UNNAMED'];
  return [
    ...open.flatMap((name) => ['--add-opens', name]),
    '-cp',
    `${join(PROJECT, 'target', 'classes')}:${dependencies}`,
  ];
}
