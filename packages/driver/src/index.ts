// SPDX-License-Identifier: Apache-2.0
/** The public entry point for applications. The other packages of this project use `./internal`. */

export type {
  NameParameter,
  NameResolution,
  NameResolver,
  NameResolverAgent,
  ResolvedAddress,
} from './channels/name-resolver.ts';
export type { ControlMode, UdpChannel } from './channels/udp-channel.ts';
export type { DriverConfig, DriverOptions } from './config/driver-config.ts';
export { MediaDriver } from './launch/media-driver.ts';
export type { DriverDependencies, MediaDriverOptions } from './launch/media-driver-options.ts';
export type { NameResolverSupplier } from './naming/create-name-resolver.ts';
export type { DriverSuppliers, TerminationValidator } from './shared/driver-suppliers.ts';
export {
  DRIVER_CHANNELS,
  type DriverChannelName,
  type DriverDiagnosticMessages,
  type DriverMessage,
} from './status/driver-diagnostics.ts';
export type {
  CongestionControl,
  CongestionControlRequest,
  CongestionControlSupplier,
  RebuildProgress,
} from './strategies/congestion-control.ts';
export { CubicCongestionControl, type CubicOptions } from './strategies/congestion-control.ts';
export type { FlowControlConfig, FlowControlRequest, FlowControlSupplier } from './strategies/create-flow-control.ts';
export type { FlowControl, FlowControlListener, ReceiverReport } from './strategies/flow-control.ts';
export {
  type EndpointLoss,
  FixedLossGenerator,
  type LossGenerator,
  MultiGapLossGenerator,
  RandomLossGenerator,
} from './strategies/loss-generator.ts';
