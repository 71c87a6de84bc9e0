// SPDX-License-Identifier: Apache-2.0
import { composeVersion, formatVersion, majorVersion } from '@aeron/codecs/internal';

/** Version of the control protocol that this archive speaks. Clients with another major version are rejected. */
export const PROTOCOL_VERSION = composeVersion(1, 12, 0);

/** @returns why a client with this version can't be served; undefined if it can. */
export function versionProblem(clientVersion: number): string | undefined {
  return majorVersion(clientVersion) === majorVersion(PROTOCOL_VERSION)
    ? undefined
    : `invalid client version ${formatVersion(clientVersion)}, archive is ${formatVersion(PROTOCOL_VERSION)}`;
}
