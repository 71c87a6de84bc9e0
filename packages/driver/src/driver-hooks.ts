// SPDX-License-Identifier: Apache-2.0
/** The functions through which a driver reports to the process that launched it. They may run in another thread than the driver. */
import type { ErrorHandler } from '@aeron/core/internal';
import type { TerminationValidator } from './driver-suppliers.ts';

/** Where a text for users is written. */
export type NoticeStream = 'stdout' | 'stderr';

export interface DriverHooks {
  /** Called for errors that were not reported to a client. They are already counted and recorded in the error log. */
  readonly onError: ErrorHandler;
  /** Writes a text for users. */
  readonly notice: (stream: NoticeStream, text: string) => void;
  /** Called when a client has requested termination and is allowed to. */
  readonly onTerminationRequested: () => void;
  readonly validateTermination: TerminationValidator;
}
