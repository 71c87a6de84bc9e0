// SPDX-License-Identifier: Apache-2.0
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
        files.append(`${name}${index || ''}`, Buffer.alloc(Number(size), 'x'));
      }
      if (verb === 'check' && files.read(name, 0, files.length(name)).some((byte) => byte !== 120)) {
        files.reportDamage(name, 'the service has read wrong bytes');
      }
      session?.send(String(files.length(name)));
    },
    onTakeSnapshot: () => [],
  };
}
