// SPDX-License-Identifier: Apache-2.0
/** The versions that members and clients compare: that of the application, and that of the protocol. */
import { majorVersion } from '@aeron/codecs/internal';
import { createConfigured } from '@aeron/core/internal';

// The compatibility of application versions.

/**
 * Decides whether this member can use a log, a snapshot or a peer of a version of the application. Versions are
 * major * 65536 + minor * 256 + patch.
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
  return appVersionValidator(appVersion, foundVersion) === true;
}

/**
 * Whether a version may give different results for the same entries. Only a patch release promises the same results. An
 * application's own validator overrides this rule.
 */
export function hasOtherRules(
  { appVersion, appVersionValidator, isAppVersionStrict }: AppVersionRule,
  foundVersion: number,
): boolean {
  return isAppVersionStrict === true && appVersionValidator === undefined && appVersion >> 8 !== foundVersion >> 8;
}

/** Adds the validator to the settings: the given one, or that of the module which they name. */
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
 * Version of the messages between members: canvass, votes and log positions (1.0.1). They are those of Java
 * Aeron, which is 1.0.0. The patch level tells that the sender stores a term before it reports positions in
 * it.
 */
export const MEMBER_PROTOCOL_VERSION = (1 << 16) | (0 << 8) | 1;
