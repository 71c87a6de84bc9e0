// SPDX-License-Identifier: Apache-2.0
// As counting-service.mjs, but the number is in a file. The snapshot has it too, for the Java CountingService.
import { FILE_BLOCK_HEADER_BYTES } from '@aeron/cluster';

const BLOCK_LENGTH = FILE_BLOCK_HEADER_BYTES + 1;

export function createService() {
  let files;
  return {
    async onStart(cluster, snapshot) {
      files = cluster.files;
      for await (const _ of snapshot ?? []) {
        // The file has the number.
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      files.append('journal', Uint8Array.of(1));
      let count = 0;
      for (let position = 0; position < files.length('journal'); position += BLOCK_LENGTH) {
        count += files.read('journal', position)[0];
      }
      session?.send(`${count}:${buffer.getAscii(offset, length)}`);
    },
    onTakeSnapshot: () => [String(files.length('journal') / BLOCK_LENGTH)],
  };
}
