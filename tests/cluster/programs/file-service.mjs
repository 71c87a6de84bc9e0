// SPDX-License-Identifier: Apache-2.0
import { FILE_BLOCK_HEADER_BYTES } from '@aeron/cluster';

/** A service with files. `append NAME LENGTH COUNT` adds to COUNT files, and `check NAME` reads one. */
export function createService() {
  let files;
  return {
    async onStart(cluster, snapshot) {
      files = cluster.files;
      for await (const _ of snapshot ?? []) {
        // The snapshot has nothing but the list of files.
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const [verb, name, size, count] = Buffer.from(buffer.subarray(offset, length)).toString().split(' ');
      for (let index = 0; verb === 'append' && index < Number(count); index++) {
        files.append(`${name}${index || ''}`, Buffer.alloc(Number(size) - FILE_BLOCK_HEADER_BYTES, 'x'));
      }
      for (let position = 0; verb === 'check' && position < files.length(name);) {
        position += FILE_BLOCK_HEADER_BYTES + files.read(name, position).length;
      }
      session?.send(String(files.length(name)));
    },
    onTakeSnapshot: () => [],
  };
}
