// SPDX-License-Identifier: Apache-2.0
/** The versions that members and clients compare: the application version and the protocol versions. */
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { createConfigured, type MessageText, requireSyncResult, withFields } from '@aeron/core/internal';

// The compatibility of application versions.

/**
 * Decides whether this member can use a log, a snapshot or a peer that has the application version `foundVersion`.
 * Versions are major * 65536 + minor * 256 + patch.
 *
 * @source aeron-cluster/AppVersionValidator
 */
export type AppVersionValidator = (ownVersion: number, foundVersion: number) => boolean;

export interface AppVersionRule {
  readonly appVersion: number;
  readonly appVersionValidator?: AppVersionValidator | undefined;
  readonly isAppVersionStrict?: boolean;
}

export function acceptsAppVersion(
  { appVersion, appVersionValidator = haveSameMajor }: AppVersionRule,
  foundVersion: number,
): boolean {
  return requireSyncResult('appVersionValidator', appVersionValidator(appVersion, foundVersion)) === true;
}

/** The end of a "… has" message, with both versions and the fix, for a version that `acceptsAppVersion` rejects. */
export function incompatibleVersionText(
  { appVersion, appVersionValidator }: AppVersionRule,
  foundVersion: number,
): MessageText {
  const versions = withFields`found=${formatVersion(foundVersion)} own=${formatVersion(appVersion)}`;
  const advice =
    appVersionValidator === undefined
      ? "The major versions must be equal, and an unset version is 0.0.1. Keep the major version of the cluster's data, or accept both versions with aeron.cluster.app.version.validator"
      : 'Deploy a version that aeron.cluster.app.version.validator accepts, or change that validator';
  return withFields`an incompatible app version (aeron.cluster.app.version): ${versions}. ${advice}`;
}

/**
 * Whether `foundVersion` may produce different results from this member's version for the same log entries. Only
 * versions that differ just in their patch number guarantee the same results. An application's own validator overrides
 * this rule.
 */
export function mayGiveOtherResults(
  { appVersion, appVersionValidator, isAppVersionStrict }: AppVersionRule,
  foundVersion: number,
): boolean {
  return isAppVersionStrict === true && appVersionValidator === undefined && !isSameMinor(appVersion, foundVersion);
}

/** Whether two versions differ at most in their patch number. */
export function isSameMinor(one: number, other: number): boolean {
  return one >> 8 === other >> 8;
}

/**
 * Adds the application version validator to the settings. The validator is the argument `given`. If that argument is
 * undefined, the validator comes from the module that the settings name.
 */
export async function withAppVersionValidator<
  Config extends { readonly appVersionValidatorModule?: string | undefined },
>(config: Config, given: AppVersionValidator | undefined): Promise<Config> {
  const module = config.appVersionValidatorModule;
  const appVersionValidator =
    given !== undefined || module === undefined
      ? given
      : await createConfigured('aeron.cluster.app.version.validator', module, 'createAppVersionValidator');
  return Object.freeze({ ...config, appVersionValidator });
}

function haveSameMajor(ownVersion: number, foundVersion: number): boolean {
  return majorVersion(ownVersion) === majorVersion(foundVersion);
}

/** Version of the messages between clients and members, as major.minor.patch in one number (0.3.0). */
export const CLUSTER_PROTOCOL_VERSION = (0 << 16) | (3 << 8) | 0;

/**
 * Version of the messages between members: canvass, votes and log positions (1.0.1). The messages are the same as in
 * Java Aeron, whose version is 1.0.0. The patch level 1 indicates that the sender stores a term before it reports
 * positions in that term.
 */
export const MEMBER_PROTOCOL_VERSION = (1 << 16) | (0 << 8) | 1;
