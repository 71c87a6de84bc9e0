// SPDX-License-Identifier: Apache-2.0
/**
 * Code of the application that replaces parts of the driver. Code can't be sent to another thread. So the setting `suppliersModule` names a
 * module, which each thread of the driver loads. A driver without its own threads also accepts the functions themselves.
 */
import { ConfigurationError, importConfigured } from '@aeron/core/internal';
import type { DriverConfig } from './config/driver-config.ts';
import type { CongestionControlSupplier } from './congestion/congestion-control.ts';
import type { FlowControlSupplier } from './flow-control/create-flow-control.ts';
import type { EndpointLoss } from './loss/loss-generator.ts';
import type { UdpChannel } from './media/udp-channel.ts';
import type { NameResolverSupplier } from './naming/create-name-resolver.ts';

/** Decides whether a client may terminate the driver. @param token sent by the client. */
export type TerminationValidator = (aeronDirectory: string, token: Uint8Array) => boolean;

/** Each function is called in the thread of the agent that needs it. */
export interface DriverSuppliers {
  /** Creates the flow control of a publication. */
  readonly flowControl?: FlowControlSupplier;
  /** Creates the congestion control of an image. */
  readonly congestionControl?: CongestionControlSupplier;
  readonly nameResolver?: NameResolverSupplier;
  /** Simulated loss of a send channel endpoint. */
  readonly sendEndpointLoss?: (channel: UdpChannel) => EndpointLoss;
  /** Simulated loss of a receive channel endpoint. */
  readonly receiveEndpointLoss?: (channel: UdpChannel) => EndpointLoss;
  readonly validateTermination?: TerminationValidator;
}

const NONE: DriverSuppliers = {};

/**
 * Loads the module that the settings name, if any. Its export `suppliers` is the record.
 *
 * @throws ConfigurationError if it can't be loaded or has no such export.
 */
export async function loadSuppliers({
  suppliersModule,
}: Pick<DriverConfig, 'suppliersModule'>): Promise<DriverSuppliers> {
  if (suppliersModule === undefined) {
    return NONE;
  }
  const suppliers = await importConfigured('aeron.driver.suppliers.module', suppliersModule, 'suppliers');
  if (typeof suppliers !== 'object' || suppliers === null) {
    throw new ConfigurationError(
      `module exports no record of suppliers: aeron.driver.suppliers.module=${suppliersModule}`,
    );
  }
  return suppliers;
}
