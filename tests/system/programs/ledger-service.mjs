// SPDX-License-Identifier: Apache-2.0
// A replicated service that remembers every message with its session, so that a test can compare the members. It
// responds to a number with `number@position in the ledger`. For `check NAME` each member writes its ledger into a file
// of the directory LEDGER_DIRECTORY, and the text comes back.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ENTRIES_PER_MESSAGE = 400;

export function createService() {
  const ledger = [];
  let cluster;
  return {
    async onStart(started, snapshot) {
      cluster = started;
      for await (const message of snapshot ?? []) {
        ledger.push(...JSON.parse(message.text()));
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const text = buffer.getAscii(offset, length);
      if (text.startsWith('check ')) {
        const path = join(process.env.LEDGER_DIRECTORY, `${text.slice('check '.length)}-${cluster.memberId}.json`);
        writeFileSync(`${path}.new`, JSON.stringify(ledger));
        renameSync(`${path}.new`, path);
        session.send(text);
      } else {
        ledger.push(`${session.clusterSessionId}:${text}`);
        session.send(`${text}@${ledger.length}`);
      }
    },
    *onTakeSnapshot() {
      for (let i = 0; i < ledger.length; i += ENTRIES_PER_MESSAGE) {
        yield JSON.stringify(ledger.slice(i, i + ENTRIES_PER_MESSAGE));
      }
    },
  };
}
