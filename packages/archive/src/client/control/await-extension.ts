// SPDX-License-Identifier: Apache-2.0
/** Finds out whether an archive knows a request that Java Aeron's protocol lacks. */
import { type Task, until } from '@aeron/core/internal';
import type { ArchiveRequest } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';

/**
 * Waits until the archive has answered or ignored a request that was just sent. An archive responds in order, so it has
 * ignored the request if it answers the `ArchiveIdRequest` after it first.
 *
 * @returns whether the request is done. It may have failed.
 */
export function* awaitExtension<Descriptor>(
  step: string,
  session: ArchiveSession,
  request: ArchiveRequest<Descriptor>,
  { keepsObserver = false } = {},
): Task<boolean> {
  try {
    const next = session.request('ArchiveIdRequest', {});
    yield* until(step, () => next.isDone || undefined);
    if (next.error !== undefined) {
      throw next.error;
    }
    return request.isDone;
  } finally {
    if (!(keepsObserver && request.isDone)) {
      session.abandon(request);
    }
  }
}
