// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a member from starting without the access checks that it had before. One empty file in the cluster directory
 * records that the member had an authenticator, and another file records an authorisation service. Without these files,
 * an omitted setting would expose the member's data to any client. See
 * docs/internals/consensus.md#messages-between-members.
 */
import { ConfigurationError, type Files, joinMessages, withFields } from '@aeron/core/internal';
import { accessChecksOf, type MemberPolicy, POLICY_SETTINGS } from '../config/member-policy.ts';

/** Creates the marker files for the enabled access checks. @throws ConfigurationError if a check was removed. */
export function requireAccessChecks(files: Files, directory: string, policy: MemberPolicy): void {
  const enabledChecks = accessChecksOf(policy);
  for (const name of Object.keys(enabledChecks) as (keyof typeof enabledChecks)[]) {
    const path = `${directory}/needs-${name}`;
    const hadCheck = files.kind(path) !== 'none';
    if (hadCheck && !enabledChecks[name]) {
      const { what, property } = POLICY_SETTINGS[name];
      throw new ConfigurationError(
        joinMessages([
          `this member had an ${what} at its last start, and now has none. Set ${property} again.`,
          withFields`To run without this access check, delete this file first: path=${path}`,
        ]),
      );
    }
    if (enabledChecks[name] && !hadCheck) {
      files.write(path, new Uint8Array(0));
      files.syncDirectory(directory);
    }
  }
}
