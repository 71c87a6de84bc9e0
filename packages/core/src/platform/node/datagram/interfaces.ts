// SPDX-License-Identifier: Apache-2.0
/** Lists the active network interfaces. On Linux, it reads from sysfs the properties that Node does not report. */

import * as fs from 'node:fs';
import { networkInterfaces } from 'node:os';
import { ConfigurationError, toError } from '@aeron/base/internal';
import type { NetworkInterface } from '../../platform.ts';

const IFF_MULTICAST = 0x1000;
const SYSFS = '/sys/class/net';

/** Returns one entry per address. `supportsMulticast` is exact on Linux, and true on other platforms. */
export function listInterfaces(): readonly NetworkInterface[] {
  const interfaces: NetworkInterface[] = [];
  for (const [name, addresses] of Object.entries(addressesByInterface())) {
    const flags = readSysfs(name, 'flags');
    // The scope id of a link-local address is the interface's index. That id is preferred to the index in sysfs,
    // because a network namespace may see the sysfs of another namespace.
    const index = addresses?.find(({ scopeid }) => scopeid)?.scopeid ?? readSysfs(name, 'ifindex') ?? 0;
    for (const { address, cidr, family, internal } of addresses ?? []) {
      interfaces.push({
        name,
        index,
        family,
        address,
        prefixLength: Number(cidr?.split('/')[1] ?? (family === 'IPv4' ? 32 : 128)),
        isLoopback: internal,
        supportsMulticast: flags === undefined || (flags & IFF_MULTICAST) !== 0,
      });
    }
  }
  return interfaces;
}

/**
 * Checks that an interface exists, because Node's IPv6 calls silently use the default interface in place of a missing
 * one.
 *
 * @throws Error ENODEV.
 */
export function requireInterface(name: string | undefined): void {
  if (name !== undefined && addressesByInterface()[name] === undefined) {
    throw Object.assign(new Error(`ENODEV: no such interface: ${name}`), { code: 'ENODEV' });
  }
}

/** If the interfaces can't be listed, the address counts as present. */
export function hasLocalAddress(address: string): boolean {
  try {
    return Object.values(networkInterfaces()).some((addresses) => addresses?.some((each) => each.address === address));
  } catch {
    return true;
  }
}

function addressesByInterface(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces();
  } catch (cause) {
    const advice = "In a sandbox, allow AF_NETLINK, for example in systemd's RestrictAddressFamilies";
    throw new ConfigurationError(`cannot list the network interfaces: ${toError(cause).message}. ${advice}`, { cause });
  }
}

function readSysfs(name: string, attribute: string): number | undefined {
  try {
    const value = Number(fs.readFileSync(`${SYSFS}/${name}/${attribute}`, 'latin1').trim());
    return Number.isInteger(value) ? value : undefined;
  } catch {
    return undefined; // this is not Linux, or the interface is an alias that sysfs does not list
  }
}
