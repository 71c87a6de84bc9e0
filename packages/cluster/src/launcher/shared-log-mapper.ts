// SPDX-License-Identifier: Apache-2.0
/**
 * The media driver, the archive and the consensus module of a node run in one thread, and map the same log buffers.
 * This mapper gives them one shared mapping, so that each page is faulted in and counted as resident only once. The
 * path is a safe key, because it names the same log buffer as long as the node's own driver runs.
 */
import type { FileMapper, Files, MappedFile, OpenFile, Platform } from '@aeron/core/internal';

/** Freeing the memory pages of a log buffer of this length can take several milliseconds. */
const LARGE_LOG_BYTES = 16 * 1024 * 1024;

interface SharedLogMapping {
  readonly file: MappedFile;
  readonly handles: Set<MappedFile>;
  /**
   * Keeps the file of a large log buffer open until after the last unmap, and is then closed in the background. The
   * driver has already unlinked the file, so otherwise the last unmap would block this thread to free the pages.
   */
  retainedFile?: OpenFile | undefined;
}

export function sharedLogMapper({ mapper, files }: Pick<Platform, 'mapper' | 'files'>): FileMapper {
  const logs = new Map<string, SharedLogMapping>();
  return {
    name: mapper.name,
    create: (path, length, options) => mapper.create(path, length, options),
    map(path, options) {
      if (!path.endsWith('.logbuffer') || options.offset !== undefined || options.length !== undefined) {
        return mapper.map(path, options);
      }
      const log: SharedLogMapping = logs.get(path) ?? {
        file: mapper.map(path, { access: 'read-write' }),
        handles: new Set(),
      };
      const { file, handles } = log;
      const handle: MappedFile = {
        path,
        length: file.length,
        memoryOffset: file.memoryOffset,
        get memory() {
          return file.memory;
        },
        // No power failure needs this sync, because log buffers are not durable. `MappedFile` requires it.
        sync: () => file.sync(),
        discard: (offset, length) => file.discard(offset, length),
        unmap() {
          if (!handles.delete(handle)) {
            return;
          }
          if (handles.size === 0) {
            logs.delete(path);
            file.unmap();
            log.retainedFile?.startClose();
          } else if (file.length >= LARGE_LOG_BYTES) {
            log.retainedFile ??= tryOpen(files, path);
          }
        },
      };
      logs.set(path, log);
      handles.add(handle);
      return handle;
    },
  };
}

function tryOpen(files: Files, path: string): OpenFile | undefined {
  try {
    return files.open(path, 'read');
  } catch {
    return undefined; // harmless: the last unmap then frees the pages in this thread, which is slower
  }
}
