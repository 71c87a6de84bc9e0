// SPDX-License-Identifier: Apache-2.0
/** Settings for who may communicate with the driver, and for how many resources a peer can make the driver use. */

import { PRIVATE_KEY_PREFIX } from '@aeron/codecs/internal';
import {
  boolean,
  choice,
  integer,
  list,
  PORT_MAX,
  type SettingsConfig,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';

// Settings for transport security. They hold file paths instead of keys, so printing them leaks no key.

export const securitySettings = settingsTable(
  {
    securityKeyFile: text({
      property: 'aeron.security.key.file',
      isBasic: true,
      doc: 'File with the private key of this driver, as created by `aeron-key new`. If this is set, all UDP channels are encrypted and authenticated, except those with `security=off`.',
    }),
    securityPeersFile: text({
      property: 'aeron.security.peers.file',
      isBasic: true,
      doc: 'File with the public keys that this driver trusts. The driver reloads this file and the key file every second.',
    }),
    securityRequired: boolean({
      property: 'aeron.security.required',
      isBasic: true,
      default: false,
      doc: 'If true, the driver refuses to listen unencrypted on any address except loopback, even for channels with `security=off`. If false, the driver logs a warning when it listens unencrypted on a public or wildcard address.',
    }),
    securitySameUser: boolean({
      property: 'aeron.security.same.user',
      default: false,
      doc: 'If true, a driver without keys exchanges datagrams on loopback only with programs of its own user and of root. It works only on Linux. An archive, a cluster member and a client of typed services or topics enable it in a driver that they launch, unless `aeron.security.trust.network` is set.',
    }),
    securityPublishedPorts: list({
      property: 'aeron.security.published.ports',
      default: '',
      doc: 'Declares the port mappings of a NAT in front of this driver. Write each as `outside:inside`, such as `40123:20121`. Otherwise a driver with keys rejects a handshake for a port other than its own.',
    }),
    securityPublishedToClients: boolean({
      property: 'aeron.security.published.to.clients',
      default: false,
      doc: "Lets clients reach this driver through any NAT address and port, even one that is not declared in `aeron.security.published.ports`. This has no effect if the driver's own key names no cluster, or if the peers file restricts that key to certain addresses. A typed service enables this setting.",
    }),
    securityAead: choice(['auto', 'portable'], {
      property: 'aeron.security.aead',
      default: 'auto',
      doc: "How datagrams are encrypted. `auto` calls Node's OpenSSL directly where possible. `portable` uses `node:crypto`, which is slower. The wire format is the same.",
    }),
  },
  'Transport security',
);

/**
 * Rejects a configuration that names only the key file or only the peers file, which would silently disable security.
 * Also rejects a private key in place of a path, because the key would leak into later error messages.
 */
export function keyFilesProblem(config: SettingsConfig<typeof securitySettings>): string | undefined {
  if ([config.securityKeyFile, config.securityPeersFile].some((path) => path?.includes(PRIVATE_KEY_PREFIX))) {
    return 'aeron.security.key.file and aeron.security.peers.file must name files, but one of them contains a private key';
  }
  return (config.securityKeyFile === undefined) === (config.securityPeersFile === undefined)
    ? undefined
    : 'aeron.security.key.file and aeron.security.peers.file must both be set, or neither';
}

export function publishedPortsProblem({
  securityPublishedPorts,
}: SettingsConfig<typeof securitySettings>): string | undefined {
  const isPort = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= PORT_MAX;
  const invalidPair = securityPublishedPorts.find(
    (pair) => pair.split(':').length !== 2 || !pair.split(':').every(isPort),
  );
  return invalidPair === undefined
    ? undefined
    : `expected two ports as outside:inside: aeron.security.published.ports=${invalidPair}`;
}

// Settings that limit the resources that peers can make the driver use. `LIMITS` describes what happens at each limit.

export const peerSettings = settingsTable(
  {
    peerMaxTermLength: size({
      property: 'aeron.driver.peer.max.term.length',
      default: '1g',
      min: '64k',
      max: '1g',
      doc: 'Maximum term length of a stream that a peer sends to this driver or requests from it. For the `peerMaxStreams` limit, each 16 MiB of term length counts as one stream.',
    }),
    peerMaxMemoryBytes: size({
      property: 'aeron.driver.peer.max.memory.bytes',
      isBasic: true,
      min: '1m',
      doc: "Maximum shared memory for one peer's log buffers. Default: the minimum of 1g and half of the memory budget. An explicit value also limits the kernel memory for the page tables of those log buffers.",
    }),
    peerMaxStreams: integer({
      property: 'aeron.driver.peer.max.streams',
      min: 1,
      doc: 'Maximum number of streams that one peer may send to this driver or request from it. The default is 1/16 of the number of counters, which gives 4096 streams with the default counter buffer.',
    }),
    allPeersMaxStreams: integer({
      property: 'aeron.driver.all.peers.max.streams',
      min: 1,
      doc: 'Maximum number of streams of all peers together. Default: twice the per-peer limit.',
    }),
  },
  'Limits for peers',
);
