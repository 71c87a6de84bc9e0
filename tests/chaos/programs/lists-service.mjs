// SPDX-License-Identifier: Apache-2.0
// Lists of strings. The request "id|key|value|filler" appends the value, and gets the response "id|list". At a request
// for the key "report", each member writes a hash of its state to $CHAOS_REPORT_FILE.
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';

export function createService() {
  const lists = new Map();
  return {
    async onStart(_cluster, snapshot) {
      for await (const message of snapshot ?? []) {
        lists.set(...JSON.parse(message.text()));
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const [id, key, value] = buffer.getAscii(offset, length).split('|');
      lists.set(key, (lists.get(key) ?? '') + value);
      if (key === 'report') {
        writeFileSync(
          process.env['CHAOS_REPORT_FILE'],
          createHash('sha256')
            .update(JSON.stringify([...lists]))
            .digest('hex'),
        );
      }
      session?.send(`${id}|${lists.get(key)}`);
    },
    onTakeSnapshot: () => [...lists].map((entry) => JSON.stringify(entry)),
  };
}
