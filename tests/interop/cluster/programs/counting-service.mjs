// SPDX-License-Identifier: Apache-2.0
// Responds to each message with its number in the log and its text, as the Java CountingService does. The number
// survives in snapshots.
export function createService() {
  let count = 0;
  return {
    async onStart(_cluster, snapshot) {
      for await (const message of snapshot ?? []) {
        count = Number(message.text());
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      count++;
      session?.send(`${count}:${buffer.getAscii(offset, length)}`);
    },
    // Under a Java module, the container must write it before it acknowledges.
    onTakeSnapshot: () => ({ inBackground: [String(count)] }),
  };
}
