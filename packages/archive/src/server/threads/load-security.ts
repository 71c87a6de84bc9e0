// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the authenticator and the authorisation service that the settings name. Each thread loads modules for itself.
 */
import {
  ALLOW_ALL,
  ALLOW_ALL_AUTHENTICATOR,
  type Authenticator,
  type AuthorisationService,
  DENY_ALL,
} from '@aeron/client';
import { createConfigured } from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import type { ArchiveSecurity } from './archive-setup.ts';

/** The names of the reference are accepted too. */
const AUTHENTICATORS: ReadonlyMap<string, Authenticator> = new Map([
  ['io.aeron.security.DefaultAuthenticatorSupplier', ALLOW_ALL_AUTHENTICATOR],
]);
const AUTHORISATION_SERVICES: ReadonlyMap<string, AuthorisationService> = new Map([
  ['ALLOW_ALL', ALLOW_ALL],
  ['DENY_ALL', DENY_ALL],
]);

/** @throws ConfigurationError if a module can't be loaded, or does not export what it should. */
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
