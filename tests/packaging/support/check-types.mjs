// SPDX-License-Identifier: Apache-2.0
// Prints what @arethetypeswrong finds wrong with the types of a tarball, one problem a line; exit code 1 if there is
// any. It is a separate program because that library is an ES module only, which the tests are not.
import { readFileSync } from 'node:fs';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';

const [tarball] = process.argv.slice(2);
const result = await checkPackage(createPackageFromTarballData(new Uint8Array(readFileSync(tarball))));
if (result.types === false) {
  console.log('no types at all');
  process.exitCode = 1;
} else {
  const { problems } = result;
  for (const problem of problems) {
    console.log(JSON.stringify(problem));
  }
  process.exitCode = problems.length === 0 ? 0 : 1;
}
