// SPDX-License-Identifier: Apache-2.0
// A service that misbehaves on request. Other messages come back as they are.
import { existsSync, writeFileSync } from 'node:fs';

const word = new Int32Array(new SharedArrayBuffer(4));

/** Creates the file, and blocks the thread until the file is deleted. */
function block(path) {
  writeFileSync(path, '');
  while (existsSync(path)) {
    Atomics.wait(word, 0, 0, 10);
  }
}

export function createService() {
  let cluster;
  setInterval(() => undefined, 1000); // must not keep the node from exiting
  return {
    onStart(started) {
      cluster = started;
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
        session.send(`serviceId=${cluster.serviceId}`);
      } else {
        session.send(buffer, offset, length);
      }
    },
    onTakeSnapshot: () => [],
  };
}
