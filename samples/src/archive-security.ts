// SPDX-License-Identifier: Apache-2.0
/**
 * Decides who may connect to an archive, and what they may do. Not a program: the archive loads it.
 *
 *     aeron-archive -Daeron.archive.authenticator.supplier=./archive-security.js \
 *       -Daeron.archive.authorisation.service.supplier=./archive-security.js
 *
 * @source aeron-samples/SampleAuthenticator, aeron-samples/SampleAuthorisationService
 */
import {
  type Authenticator,
  type AuthorisationService,
  SimpleAuthenticator,
  SimpleAuthorisationService,
} from '@aeron/client/low-level';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/archive';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
const OPERATOR = encode('operator');
const READER = encode('reader');

/** The archive calls this once. In earnest, read passwords from a file. */
export function createAuthenticator(): Authenticator {
  return new SimpleAuthenticator([
    { encodedPrincipal: OPERATOR, encodedCredentials: encode('operator:secret') },
    { encodedPrincipal: READER, encodedCredentials: encode('reader:public') },
  ]);
}

/** Readers may list and replay. Operators may do everything. */
export function createAuthorisationService(): AuthorisationService {
  const { id: protocolId, messages } = ARCHIVE_SCHEMA;
  const forReaders = [
    messages.ArchiveIdRequest,
    messages.KeepAliveRequest,
    messages.ListRecordingRequest,
    messages.ListRecordingsRequest,
    messages.ListRecordingsForUriRequest,
    messages.MaxRecordedPositionRequest,
    messages.ReplayRequest,
    messages.StopReplayRequest,
  ];
  return new SimpleAuthorisationService([
    { encodedPrincipal: OPERATOR, protocolId, isAllowed: true },
    ...forReaders.map(({ templateId }) => ({
      encodedPrincipal: READER,
      protocolId,
      actionId: templateId,
      isAllowed: true,
    })),
  ]);
}
