// SPDX-License-Identifier: Apache-2.0
/**
 * Driver, archive and module of a node run in one thread, and map the same log buffers. With one mapping for all, each
 * page is faulted in and counted as resident once. A path names one log as long as the node's own driver lives.
 */
import type { FileMapper, MappedFile } from '@aeron/core/internal';

export function sharedLogMapper(mapper: FileMapper): FileMapper {
  const logs = new Map<string, { readonly file: MappedFile; readonly users: Set<MappedFile> }>();
  return {
    name: mapper.name,
    create: (path, length, options) => mapper.create(path, length, options),
    map(path, options) {
      if (!path.endsWith('.logbuffer') || options.offset !== undefined || options.length !== undefined) {
        return mapper.map(path, options);
      }
      const log = logs.get(path) ?? { file: mapper.map(path, { access: 'read-write' }), users: new Set() };
      const { file, users } = log;
      const user: MappedFile = {
        path,
        length: file.length,
        memoryOffset: file.memoryOffset,
        get memory() {
          return file.memory;
        },
        sync: () => file.sync(),
        discard: (offset, length) => file.discard(offset, length),
        unmap() {
          if (users.delete(user) && users.size === 0) {
            logs.delete(path);
            file.unmap();
          }
        },
      };
      logs.set(path, log);
      users.add(user);
      return user;
    },
  };
}
