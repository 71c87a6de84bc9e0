// SPDX-License-Identifier: Apache-2.0
/** The compatibility of application versions. */

import { majorVersion } from '@aeron/codecs/internal';
import { createConfigured } from '@aeron/core/internal';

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
