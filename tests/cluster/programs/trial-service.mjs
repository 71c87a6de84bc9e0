// SPDX-License-Identifier: Apache-2.0
// A service that misbehaves on request, and whose snapshot has SNAPSHOT_MIB. Other messages come back as they are.
import { existsSync, writeFileSync } from 'node:fs';

const CHUNK_LENGTH = 64 * 1024;
const CHUNKS_PER_MIB = 16;
const word = new Int32Array(new SharedArrayBuffer(4));

const chunkAt = (index) => Buffer.alloc(CHUNK_LENGTH, `${index},`);

async function* chunks() {
  for (let i = 0; i < Number(process.env.SNAPSHOT_MIB ?? 0) * CHUNKS_PER_MIB; i++) {
    yield chunkAt(i);
  }
}

/** Creates the file, and blocks the thread until somebody deletes it. */
function block(path) {
  writeFileSync(path, '');
  while (existsSync(path)) {
    Atomics.wait(word, 0, 0, 10);
  }
}

export function createService() {
  let cluster;
  let loadedChunks = 0;
  setInterval(() => undefined, 1000); // must not keep the node from ending
  return {
    async onStart(started, snapshot) {
      cluster = started;
      for await (const { data } of snapshot ?? []) {
        if (!chunkAt(loadedChunks++).equals(data)) {
          throw new Error(`the snapshot is damaged: chunk=${loadedChunks}`);
        }
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const [command, argument] = buffer.getAscii(offset, Math.min(length, 1000)).split('=');
      if (command === 'throw') {
        throw new Error(argument);
      }
      if (command === 'reject') {
        void Promise.reject(new Error(argument));
        setTimeout(() => {
          setImmediate(() => session.send('survived'));
          throw new Error(argument);
        });
      }
      if (command === 'block' && cluster.role === 'LEADER' && !existsSync(argument)) {
        block(argument);
      }
      if (command === 'describe') {
        session.send(`serviceId=${cluster.serviceId} loadedMiB=${loadedChunks / CHUNKS_PER_MIB}`);
      } else {
        session.send(buffer, offset, length);
      }
    },
    onTakeSnapshot: () => (process.env.SNAPSHOT_MODE === 'background' ? { inBackground: chunks() } : chunks()),
  };
}
