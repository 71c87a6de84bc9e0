// SPDX-License-Identifier: Apache-2.0
/** The application code that a driver calls: hooks, and suppliers that replace parts of the driver. */
import {
  type ComponentLogger,
  ConfigurationError,
  checkSynchronous,
  type ErrorHandler,
  importConfigured,
  withFields,
} from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import type { NameResolverSupplier } from '../naming/create-name-resolver.ts';
import type { CongestionControlSupplier } from '../strategies/congestion-control.ts';
import type { FlowControlSupplier } from '../strategies/create-flow-control.ts';
import type { EndpointLoss } from '../strategies/loss-generator.ts';

// Application code that replaces parts of the driver. Code can't be sent to another thread. So the setting
// `suppliersModule` names a module, which each thread of the driver loads. If the driver runs in the caller's thread,
// the functions can also be passed directly.

/** Decides whether a client may terminate the driver. @param token the token in the client's termination request. */
export type TerminationValidator = (aeronDirectory: string, token: Uint8Array) => boolean;

/** Functions that replace parts of the driver. Each is called in the thread of the agent that needs it. */
export interface DriverSuppliers {
  /** Creates the flow control of a publication. */
  readonly flowControl?: FlowControlSupplier;
  /** Creates the congestion control of an image. */
  readonly congestionControl?: CongestionControlSupplier;
  readonly nameResolver?: NameResolverSupplier;
  /** Creates the simulated packet loss of a send channel endpoint. */
  readonly sendEndpointLoss?: (channel: UdpChannel) => EndpointLoss;
  /** Creates the simulated packet loss of a receive channel endpoint. */
  readonly receiveEndpointLoss?: (channel: UdpChannel) => EndpointLoss;
  readonly validateTermination?: TerminationValidator;
}

/** Checks that all suppliers are synchronous. @throws AeronError INVALID_ARGUMENT if one is async. */
export function checkSuppliers(suppliers: DriverSuppliers): void {
  for (const [name, supplier] of Object.entries(suppliers)) {
    checkSynchronous(name, supplier);
  }
}

/**
 * Loads the module that the settings name, if any, and returns its export `suppliers`.
 *
 * @throws ConfigurationError if the module can't be loaded or has no such export.
 */
export async function loadSuppliers({
  suppliersModule,
}: Pick<DriverConfig, 'suppliersModule'>): Promise<DriverSuppliers> {
  if (suppliersModule === undefined) {
    return {};
  }
  const suppliers = await importConfigured('aeron.driver.suppliers.module', suppliersModule, 'suppliers');
  if (typeof suppliers !== 'object' || suppliers === null) {
    throw new ConfigurationError(
      withFields`module does not export a suppliers object: aeron.driver.suppliers.module=${suppliersModule}`,
    );
  }
  return suppliers;
}

// The callbacks through which a driver reports to the code that launched it. They may run in a different thread from
// the driver.

export interface DriverHooks {
  /** Called for errors that were not reported to a client. They are already counted and recorded in the error log. */
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
  /** Called when a client has requested termination, and the termination validator has allowed it. */
  readonly onTerminationRequested: () => void;
  readonly validateTermination: TerminationValidator;
}
