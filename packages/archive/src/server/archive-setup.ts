// SPDX-License-Identifier: Apache-2.0
/** Everything that is needed to assemble an archive, in whichever thread it runs. */
import {
  ALLOW_ALL,
  ALLOW_ALL_AUTHENTICATOR,
  type Authenticator,
  type AuthorisationService,
  type ClientDependencies,
  DENY_ALL,
} from '@aeron/client/low-level';
import type { ErrorHandler } from '@aeron/core';
import {
  type ComponentLogger,
  createConfigured,
  type Platform,
  type ThreadSharing,
  threadModule,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import type { ArchiveChecksums } from '../config/checksums.ts';

/** Callbacks to the application that launched the archive. */
export interface ArchiveHooks {
  /** Called for every error, after it was logged. */
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
}

/** The code that decides which clients may connect, and what they may do. */
export interface ArchiveSecurity {
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
}

export interface ArchiveSetup extends ArchiveSecurity {
  readonly platform: Platform;
  readonly config: ArchiveConfig;
  readonly checksums: ArchiveChecksums;
  /** Whether the conductor may block its thread (`owner`) or not (`cooperative`). Omitted in INVOKER mode. */
  readonly threadSharing?: ThreadSharing;
  readonly hooks: ArchiveHooks;
  /** The invoker of a media driver in the same thread. Such a driver does work only when this invoker is called. */
  readonly driverAgentInvoker: ClientDependencies['driverAgentInvoker'];
  /** Aborts the start of the archive. */
  readonly signal: AbortSignal | undefined;
}

// Loads the configured authenticator and authorisation service. Each thread loads the modules separately.

/** The built-in authenticators by name. Java Aeron's class names are accepted too. */
const AUTHENTICATORS: ReadonlyMap<string, Authenticator> = new Map([
  ['io.aeron.security.DefaultAuthenticatorSupplier', ALLOW_ALL_AUTHENTICATOR],
]);
const AUTHORISATION_SERVICES: ReadonlyMap<string, AuthorisationService> = new Map([
  ['ALLOW_ALL', ALLOW_ALL],
  ['DENY_ALL', DENY_ALL],
]);

/** @throws ConfigurationError if a module can't be loaded, or does not export the expected factory function. */
export async function loadSecurity(config: ArchiveConfig): Promise<ArchiveSecurity> {
  const { authenticatorSupplier, authorisationServiceSupplier } = config;
  return {
    authenticator:
      AUTHENTICATORS.get(authenticatorSupplier) ??
      (await createConfigured('aeron.archive.authenticator.supplier', authenticatorSupplier, 'createAuthenticator')),
    authorisationService:
      AUTHORISATION_SERVICES.get(authorisationServiceSupplier) ??
      (await createConfigured(
        'aeron.archive.authorisation.service.supplier',
        authorisationServiceSupplier,
        'createAuthorisationService',
      )),
  };
}

// Locates the modules of the archive's threads.

/** URL of the module for the thread that runs the archive. */
export function archiveThreadModule(): string {
  return threadModule('archive-thread', '../bin', import.meta.url);
}

/** URL of the module for a thread that runs the recorder or the replayer. */
export function agentThreadModule(): string {
  return threadModule('archive-agent-thread', '../bin', import.meta.url);
}
