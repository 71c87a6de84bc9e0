// SPDX-License-Identifier: Apache-2.0
// Publishes through the gateways of compose.topics.yaml until it is stopped: `writer.mjs TOKEN FILE`. It appends each
// acknowledged write to the file, which is outside the guest's page cache.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const [token, path] = process.argv.slice(2);

for (const port of [9080, 9081, 9082]) {
  void write(port);
}

async function write(port) {
  for (;;) {
    const value = crypto.randomUUID();
    const offset = await publish(port, value).catch(() => undefined);
    if (offset === undefined) {
      await sleep(500);
    } else {
      appendFileSync(path, `${offset} ${value}\n`);
    }
  }
}

async function publish(port, value) {
  const response = await fetch(`http://127.0.0.1:${port}/topics/trips/messages`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(value),
  });
  const { offset } = await response.json();
  return response.ok ? offset : undefined;
}
