// SPDX-License-Identifier: Apache-2.0
/** Tasks that need the archive of the member for a while. */
import type { ArchiveClientConfig } from '@aeron/archive';
import { protectRecordings } from '@aeron/archive/internal';
import { type ArchiveSession, AsyncConnect } from '@aeron/archive/low-level';
import type { Aeron } from '@aeron/client';
import { polling, type Task, until } from '@aeron/core/internal';

/**
 * Connects to the archive, runs a task, and closes the session, even if the task fails or is cancelled. After a success
 * it waits for outstanding answers, or the archive would log an error for them.
 */
export function* withArchive<Result>(
  aeron: Aeron,
  config: ArchiveClientConfig,
  run: (archive: ArchiveSession) => Task<Result>,
): Task<Result> {
  const connecting = new AsyncConnect(aeron, config);
  let archive: ArchiveSession | undefined;
  try {
    archive = yield* until('CONNECT_TO_ARCHIVE', () => connecting.poll());
    yield* polling(archive, protectRecordings(archive));
    const result = yield* polling(archive, run(archive));
    yield* polling(
      archive,
      until('AWAIT_ANSWERS', () => !archive?.isAwaited || undefined),
    );
    return result;
  } finally {
    connecting.close();
    archive?.close();
  }
}
