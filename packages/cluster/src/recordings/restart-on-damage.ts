// SPDX-License-Identifier: Apache-2.0

import { listDamage } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { polling, type Task, toError } from '@aeron/core/internal';
import { restartRequest } from '../restart-request.ts';

/** Runs a step of the start. If it fails on damage that arose after the verification, the member starts again. */
export function* restartOnDamage<Result>(archive: ArchiveSession, task: Task<Result>): Task<Result> {
  const known = JSON.stringify(yield* polling(archive, listDamage(archive)));
  try {
    return yield* task;
  } catch (error) {
    // Only new damage counts, so that restarts can't go on for ever.
    const isNew =
      archive.state === 'CONNECTED' && JSON.stringify(yield* polling(archive, listDamage(archive))) !== known;
    throw isNew ? restartRequest(toError(error).message) : error;
  }
}
