// SPDX-License-Identifier: Apache-2.0
/** Settings for transport security. They name files, so that printed settings contain no key. */
import { choice, type SettingsConfig, settingsTable, text } from '@aeron/core/internal';
import { PRIVATE_KEY_PREFIX } from '../security/key-text.ts';

export const securitySettings = settingsTable(
  {
    securityKeyFile: text({
      property: 'aeron.security.key.file',
      doc: 'File with the private key of this driver, from `aeron-key new`. With it, all UDP channels are encrypted and authenticated, except those with `security=off`.',
    }),
    securityPeersFile: text({
      property: 'aeron.security.peers.file',
      doc: 'File with the public keys that this driver trusts. The driver reads both files again every second.',
    }),
    securityAead: choice(['auto', 'portable'], {
      property: 'aeron.security.aead',
      default: 'auto',
      doc: 'How datagrams are encrypted. `auto` calls the OpenSSL in Node directly where that works. `portable` uses `node:crypto`, which is slower. The wire format is the same.',
    }),
  },
  'Transport security',
);

/** One file without the other must not leave the driver without security. A key in place of a path must not get into messages. */
export function keyFilesProblem(config: SettingsConfig<typeof securitySettings>): string | undefined {
  if ([config.securityKeyFile, config.securityPeersFile].some((path) => path?.includes(PRIVATE_KEY_PREFIX))) {
    return 'aeron.security.key.file and aeron.security.peers.file must name files, but one of them contains a private key';
  }
  return (config.securityKeyFile === undefined) === (config.securityPeersFile === undefined)
    ? undefined
    : 'aeron.security.key.file and aeron.security.peers.file must both be set, or neither';
}
