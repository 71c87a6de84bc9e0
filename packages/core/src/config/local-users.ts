// SPDX-License-Identifier: Apache-2.0
/** Keeps the other users of a machine away from servers and clients that have no keys. */
import { resolveSettings, type SettingsSources } from './resolve-settings.ts';
import { settingsTable } from './settings.ts';
import { trustNetworkSetting } from './trust-network-setting.ts';

const trustSettings = settingsTable({ trustNetwork: trustNetworkSetting });

/** Returns the default for the media driver. Whoever trusts the network also trusts the users of this machine. */
export function localUserDefaults(sources: SettingsSources<typeof trustSettings>): Record<string, string> {
  return { 'aeron.security.same.user': String(!resolveSettings(trustSettings, sources).trustNetwork) };
}
