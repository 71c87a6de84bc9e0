// SPDX-License-Identifier: Apache-2.0
/** Where the errors of a server go: the error log in its mark file, its error counter, and whoever launched it. */
import type { ErrorHandler } from '../agent/agent.ts';
import type { MarkFile } from '../mark-file/mark-file.ts';
import type { Clock } from '../platform/ports.ts';
import { CountedErrorHandler } from './counted-error-handler.ts';
import { DistinctErrorLog } from './distinct-error-log.ts';

/** Set `counter` when the server is connected to its media driver. Close this before the mark file. */
export class ServerErrors extends CountedErrorHandler {
  /** @param hooks `onError` is told of every error after it was logged; `notice` takes texts for people. */
  constructor(
    { errorLog }: Pick<MarkFile, 'errorLog'>,
    clock: Clock,
    hooks: { readonly onError: ErrorHandler; readonly notice: (text: string) => void },
  ) {
    super({ errorLog: new DistinctErrorLog(errorLog, clock), delegate: hooks.onError, print: hooks.notice });
  }
}
