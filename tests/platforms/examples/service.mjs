// SPDX-License-Identifier: Apache-2.0
// The service of the cluster guide.
export function createService() {
  let count = 0;
  return {
    onSessionMessage(session) {
      session?.send(`greeting ${++count}`);
    },
  };
}
