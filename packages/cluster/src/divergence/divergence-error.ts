// SPDX-License-Identifier: Apache-2.0
/** The common format in which all differences between members are reported. */
import { formatVersion } from '@aeron/codecs/internal';
import { AeronError, type MessageText, withFields } from '@aeron/core/internal';

/**
 * Builds the error for a divergence between two members. Differing application versions come first, as the likely
 * cause. The message is short, because it must fit into a counter's label.
 */
export function divergenceError(finding: MessageText, ownVersion: number, otherVersion: number): AeronError {
  if (ownVersion === otherVersion) {
    return new AeronError(
      'CLUSTER_DIVERGED',
      withFields`${finding}. If the code changed, roll back the last deployment`,
    );
  }
  const { text, fields } =
    withFields`${versionsDivergedError(ownVersion, otherVersion)}: ${finding}. Roll back the last deployment`;
  const versions = { appVersion: formatVersion(ownVersion), otherVersion: formatVersion(otherVersion) };
  return new AeronError('CLUSTER_VERSIONS_DIVERGED', { text, fields: { ...versions, ...fields } });
}

export function versionsDivergedError(version: number, otherVersion: number): string {
  return `versions ${formatVersion(version)} and ${formatVersion(otherVersion)} of the service disagree`;
}
