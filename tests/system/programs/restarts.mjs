// SPDX-License-Identifier: Apache-2.0
// Lets `node --watch` restart a program with an embedded driver `count` times. Prints the number of directories that
// are left in /dev/shm.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const [directory, port, count] = process.argv.slice(2);
const script = join(directory, 'main.mjs');
const text = `
  import { STARTS } from '${new URL('starts.mjs', import.meta.url)}';
  await (await STARTS['MediaDriver.launchEmbedded']('', ${port})).work();
  console.log('works');`;
writeFileSync(script, text);
const watcher = spawn(process.execPath, ['--watch', script], { stdio: ['ignore', 'pipe', 'inherit'] });
let starts = 0;
let edits;
for await (const line of createInterface(watcher.stdout)) {
  if (line.includes('Restarting')) {
    clearInterval(edits);
  } else if (line.includes('works') && ++starts <= Number(count)) {
    writeFileSync(script, text);
    edits = setInterval(() => writeFileSync(script, text), 2000); // Node may not watch the file yet
  } else if (/works|Failed/.test(line)) {
    break;
  }
}
console.log(`starts=${starts} directories=${readdirSync('/dev/shm').length}`);
watcher.kill();
await once(watcher, 'close');
