// SPDX-License-Identifier: Apache-2.0
// Runs tsup in each given directory. One process serves several, because loading tsup and the compiler takes longer
// than most builds.
import { build } from 'tsup';

for (const directory of process.argv.slice(2)) {
  process.chdir(directory);
  await build({ silent: true });
}
