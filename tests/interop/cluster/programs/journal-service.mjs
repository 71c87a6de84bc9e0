// SPDX-License-Identifier: Apache-2.0
// As counting-service.mjs, but the number is the length of a file. The snapshot has it too, for the reference's
// CountingService.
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
      const count = files.read('journal', 0, files.length('journal')).reduce((sum, byte) => sum + byte);
      session?.send(`${count}:${buffer.getAscii(offset, length)}`);
    },
    onTakeSnapshot: () => [String(files.length('journal'))],
  };
}
