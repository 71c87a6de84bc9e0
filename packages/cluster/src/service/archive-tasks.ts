// SPDX-License-Identifier: Apache-2.0
/** Tasks that need the archive of the member for a while. */
import { type ArchiveClientConfig, type ArchiveSession, AsyncConnect } from '@aeron/archive';
import { type Task, until } from '@aeron/archive/internal';
import type { Aeron } from '@aeron/client';
import { polling } from '../module/start/polling.ts';

/**
 * Connects to the archive, runs a task, and ends the session with the archive, also if the task fails or is given up. After a success it waits for answers that
 * are on their way, or the archive would complain about them.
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

/** Waits for a promise. @throws what it rejects with. */
export function* settledPromise<T>(step: string, promise: PromiseLike<T>): Task<T> {
  let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
  promise.then(
    (value) => {
      outcome = { value };
    },
    (error: unknown) => {
      outcome = { error };
    },
  );
  const settled = yield* until(step, () => outcome);
  if ('error' in settled) {
    throw settled.error;
  }
  return settled.value;
}
