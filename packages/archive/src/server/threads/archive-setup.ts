// SPDX-License-Identifier: Apache-2.0
/** Everything that is needed to assemble an archive, in whichever thread it runs. */

import type { Authenticator, AuthorisationService, ClientDependencies } from '@aeron/client';
import type { ErrorHandler } from '@aeron/core';
import type { Platform, ThreadUse } from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';

/** Callbacks to the application that launched the archive. */
export interface ArchiveHooks {
  /** Called for every error, after it was logged. */
  readonly onError: ErrorHandler;
  /** Receives notices for the operator. */
  readonly notice: (text: string) => void;
}

/** Code that decides about clients. */
export interface ArchiveSecurity {
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
}

export interface ArchiveSetup extends ArchiveSecurity {
  readonly platform: Platform;
  readonly config: ArchiveConfig;
  /** The way in which the conductor shares its thread. Left out in INVOKER mode. */
  readonly threadUse?: ThreadUse;
  readonly hooks: ArchiveHooks;
  /** The invoker of a media driver that runs in the same thread and only when it is invoked. */
  readonly driverAgentInvoker: ClientDependencies['driverAgentInvoker'];
  /** Ends the start. */
  readonly signal: AbortSignal | undefined;
}
