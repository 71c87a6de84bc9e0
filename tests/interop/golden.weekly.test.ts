// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by tests/golden, which compares our bytes with these files; they change only with Java
// Aeron's version.
/**
 * Captures the golden bytes again from the newest release of Java Aeron, and compares them with the stored files.
 */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describeUnless } from '../support/skips.ts';
import { peerArguments } from './support/java-jar.ts';
import { NEWEST_VERSION, NOT_NEWEST } from './support/java-versions.ts';

const golden = join(__dirname, '..', 'golden');

describeUnless(NOT_NEWEST)('the golden bytes', () => {
  it.each([
    ['layouts.golden.json', 'LayoutBytes.java'],
    ['sbe.golden.json', 'SbeBytes.java'],
    ['shared-memory.golden.json', 'SharedMemoryBytes.java'],
    ['live.golden.json', 'LiveBytes.java'],
    ['archive-directories.golden.json', 'ArchiveDirectories.java'],
  ])('%s matches the output of Java Aeron', async (file, program) => {
    const version = NEWEST_VERSION;
    const java = [...peerArguments(version).slice(0, -1), join(golden, 'java', program)];
    const { stdout } = await promisify(execFile)('java', java);
    // Compares values, because the formatter changes the text.
    const captured = JSON.parse(stdout);
    expect(captured).toEqual(JSON.parse(readFileSync(join(golden, file), 'utf8')));
    expect(captured).toMatchObject({ aeronVersion: version });
  });
});
