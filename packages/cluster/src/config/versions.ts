// SPDX-License-Identifier: Apache-2.0
/** The versions that members and clients compare: the application version and the protocol versions. */
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { createConfigured, type MessageText, requireSyncResult, withFields } from '@aeron/core/internal';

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

/** Describes a version that `acceptsAppVersion` rejects, with advice. The text completes "the peer has …". */
export function incompatibleVersionText(
  { appVersion, appVersionValidator }: AppVersionRule,
  foundVersion: number,
): MessageText {
  const versions = withFields`found=${formatVersion(foundVersion)} own=${formatVersion(appVersion)}`;
  const advice =
    appVersionValidator === undefined
      ? "The major versions must be equal, and an unset version is 0.0.1. Deploy the major version that wrote the cluster's data, or accept both versions with aeron.cluster.app.version.validator"
      : 'Deploy a version that aeron.cluster.app.version.validator accepts, or change that validator';
  return withFields`an incompatible app version (aeron.cluster.app.version): ${versions}. ${advice}`;
}

/**
 * Whether `foundVersion` may compute different results from the same log, because it differs in more than the patch
 * number. Always false if the check is not strict, or the application has its own validator.
 */
export function canResultsDiffer(
  { appVersion, appVersionValidator, isAppVersionStrict }: AppVersionRule,
  foundVersion: number,
): boolean {
  return isAppVersionStrict === true && appVersionValidator === undefined && !isSameMinor(appVersion, foundVersion);
}

/** Whether two versions differ at most in their patch number. */
export function isSameMinor(one: number, other: number): boolean {
  return one >> 8 === other >> 8;
}

/** Returns the settings with `appVersionValidator` set. Without `validator`, it loads the configured module, if any. */
export async function withAppVersionValidator<
  Config extends { readonly appVersionValidatorModule?: string | undefined },
>(config: Config, validator: AppVersionValidator | undefined): Promise<Config> {
  const module = config.appVersionValidatorModule;
  const appVersionValidator =
    validator !== undefined || module === undefined
      ? validator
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
 * Java Aeron, whose version is 1.0.0. Patch version 1 means that the sender persists a leadership term before it
 * reports log positions in that term.
 */
export const MEMBER_PROTOCOL_VERSION = (1 << 16) | (0 << 8) | 1;
