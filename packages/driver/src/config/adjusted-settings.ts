// SPDX-License-Identifier: Apache-2.0
/** Like Java Aeron, corrects some invalid settings with a warning, so that the driver still starts. Pure functions. */
import { ignoredSettingNotices } from '@aeron/core/internal';
import { hostAndPortProblem } from './checks.ts';
import { type DriverConfig, driverSettings } from './driver-config.ts';

/** Pairs each simulated loss rate with the setting that must be `debug` for that rate to take effect. */
const LOSS_RATE_SETTINGS = [
  ['debugSendDataLossRate', 'sendChannelEndpointSupplier'],
  ['debugSendControlLossRate', 'sendChannelEndpointSupplier'],
  ['debugReceiveDataLossRate', 'receiveChannelEndpointSupplier'],
  ['debugReceiveControlLossRate', 'receiveChannelEndpointSupplier'],
] as const;

/** Pairs each loss interceptor's arguments setting with the name of the interceptor. */
const LOSS_ARGUMENT_SETTINGS = [
  ['lossArgs', 'loss'],
  ['fixedLossArgs', 'fixed-loss'],
  ['multiGapLossArgs', 'multi-gap-loss'],
] as const;

export interface AdjustedConfig {
  readonly config: DriverConfig;
  /** One message for each setting value that was changed, skipped or ignored. */
  readonly warnings: readonly string[];
}

/** Removes malformed bootstrap neighbors, and reports the settings that have no effect. */
export function adjustSettings(config: DriverConfig): AdjustedConfig {
  const warnings = [...ignoredSettingNotices(driverSettings, config), ...unusedLossWarnings(config)];
  const resolverBootstrapNeighbor = config.resolverBootstrapNeighbor.filter((neighbor) => {
    const problem = hostAndPortProblem(neighbor);
    if (problem !== undefined) {
      warnings.push(`skipped aeron.driver.resolver.bootstrap.neighbor=${neighbor}: ${problem}`);
    }
    return problem === undefined;
  });
  return { config: Object.freeze({ ...config, resolverBootstrapNeighbor }), warnings };
}

/** Warns about simulated loss settings that have no effect, as a loss test would pass without testing anything. */
function unusedLossWarnings(config: DriverConfig): string[] {
  const { rows } = driverSettings;
  const interceptors = [...config.incomingInterceptors, ...config.outgoingInterceptors];
  const warnings: string[] = [];
  for (const [rate, supplier] of LOSS_RATE_SETTINGS) {
    if (config[rate] > 0 && config[supplier] !== 'debug') {
      warnings.push(`${rows[rate].property}=${config[rate]} has no effect: set ${rows[supplier].property}=debug`);
    }
  }
  for (const [args, name] of LOSS_ARGUMENT_SETTINGS) {
    if (config[args] && !interceptors.includes(name)) {
      warnings.push(`${rows[args].property} has no effect: add ${name} to ${rows.incomingInterceptors.property}`);
    }
  }
  return warnings;
}
