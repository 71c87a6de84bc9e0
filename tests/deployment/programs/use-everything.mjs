// SPDX-License-Identifier: Apache-2.0
import { useEverything } from './everything.mjs';

console.log(await useEverything(JSON.parse(process.argv[2])));
