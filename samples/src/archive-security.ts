// SPDX-License-Identifier: Apache-2.0
/**
 * Decides who may connect to an archive, and what they may do. This is not a standalone program: the archive loads it.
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

/** The id of the archive's SBE schema. An action is the template id of a request in that schema. */
const ARCHIVE_PROTOCOL_ID = 101;
const ACTIONS_OF_READERS = {
  replay: 6,
  stopReplay: 7,
  listRecordings: 8,
  listRecordingsForUri: 9,
  listRecording: 10,
  keepAlive: 61,
  maxRecordedPosition: 67,
  archiveId: 68,
};

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
const OPERATOR = encode('operator');
const READER = encode('reader');

/** The archive calls this once. In production, read passwords from a file. */
export function createAuthenticator(): Authenticator {
  return new SimpleAuthenticator([
    { encodedPrincipal: OPERATOR, encodedCredentials: encode('operator:secret') },
    { encodedPrincipal: READER, encodedCredentials: encode('reader:public') },
  ]);
}

/** Readers may list and replay. Operators may do everything. */
export function createAuthorisationService(): AuthorisationService {
  return new SimpleAuthorisationService([
    { encodedPrincipal: OPERATOR, protocolId: ARCHIVE_PROTOCOL_ID, isAllowed: true },
    ...Object.values(ACTIONS_OF_READERS).map((actionId) => ({
      encodedPrincipal: READER,
      protocolId: ARCHIVE_PROTOCOL_ID,
      actionId,
      isAllowed: true,
    })),
  ]);
}
