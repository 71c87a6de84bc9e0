// SPDX-License-Identifier: Apache-2.0
/** Options of the platform that depend on the settings. Pure. */
import type { NodePlatformOptions } from '@aeron/core/internal';
import type { DriverConfig } from './driver-config.ts';

/** For a thread of the driver, and for INVOKER mode. */
export function platformOptions({
  mappingProvider,
  datagramTransport,
  fileAccess,
}: PlatformConfig): NodePlatformOptions {
  return { mapping: { provider: mappingProvider }, datagrams: { transport: datagramTransport }, fileAccess };
}

/** For agents in the event loop of the application. Only the transport `dgram` uses the event loop, so that datagrams wake them. */
export function guestPlatformOptions(config: PlatformConfig): NodePlatformOptions {
  const { datagramTransport } = config;
  return platformOptions({ ...config, datagramTransport: datagramTransport === 'auto' ? 'dgram' : datagramTransport });
}

type PlatformConfig = Pick<DriverConfig, 'mappingProvider' | 'datagramTransport' | 'fileAccess'>;
