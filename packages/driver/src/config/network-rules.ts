// SPDX-License-Identifier: Apache-2.0
/** Validation rules for network settings, and values that are derived from several settings. Pure functions. */
import { formatDurationNs, formatSize, type SettingsConfig, type SettingsRule } from '@aeron/core/internal';
import type { namingSettings } from './naming-settings.ts';
import type { publicationSettings } from './publication-settings.ts';
import type { strategySettings } from './strategy-settings.ts';
import type { subscriptionSettings } from './subscription-settings.ts';

const MAX_BOOTSTRAP_NEIGHBORS = 20;

type NamingConfig = SettingsConfig<typeof namingSettings>;
type StrategyConfig = SettingsConfig<typeof strategySettings>;
type SubscriptionConfig = SettingsConfig<typeof subscriptionSettings>;
type NetworkConfig = NamingConfig & SubscriptionConfig & Pick<SettingsConfig<typeof publicationSettings>, 'mtuLength'>;

export const NETWORK_RULES: readonly SettingsRule<NetworkConfig>[] = [
  ['MTU and initial receiver window', mtuExceedsWindowProblem],
  ['NAK retry delay', nakRetryDelayProblem],
  ['name resolver', resolverSettingsProblem],
  ['bootstrap neighbors', bootstrapNeighborsProblem],
];

/** Returns the effective name resolver. Setting `resolverInterface` implies `driver`. */
export function nameResolverKind({
  nameResolverSupplier,
  resolverInterface,
}: Pick<NamingConfig, 'nameResolverSupplier' | 'resolverInterface'>): NamingConfig['nameResolverSupplier'] {
  return nameResolverSupplier === 'default' && resolverInterface !== undefined ? 'driver' : nameResolverSupplier;
}

/** Returns the group tag that this driver's receivers send in status messages. */
export function receiverGroupTag(config: SubscriptionConfig): bigint | undefined {
  return config.receiverGroupTag ?? tagFromBytes(config.applicationSpecificFeedback);
}

export function flowControlGroupTag(config: StrategyConfig): bigint {
  return config.flowControlGroupTag ?? tagFromBytes(config.preferredMulticastFlowControlAsf) ?? -1n;
}

/** The flow control strategy of a stream that is sent to a group, if its channel has no `fc` parameter. */
export function multicastFlowControlStrategy(config: StrategyConfig): StrategyConfig['multicastFlowControlStrategy'] {
  const supplier = config.multicastFlowControlSupplier;
  return supplier === 'default' ? config.multicastFlowControlStrategy : supplier;
}

/** Parses a group tag from the hexadecimal digits of a little-endian int64. */
function tagFromBytes(text: string | undefined): bigint | undefined {
  return text ? Buffer.from(text, 'hex').readBigInt64LE() : undefined;
}

function mtuExceedsWindowProblem({ mtuLength, initialWindowLength }: NetworkConfig): string | undefined {
  return mtuLength <= initialWindowLength
    ? undefined
    : `aeron.mtu.length=${formatSize(mtuLength)} must not exceed ` +
        `aeron.rcv.initial.window.length=${formatSize(initialWindowLength)}`;
}

function nakRetryDelayProblem({ nakUnicastDelayNs, nakUnicastRetryDelayRatio }: NetworkConfig): string | undefined {
  return nakUnicastDelayNs * nakUnicastRetryDelayRatio < 2 ** 63
    ? undefined
    : `aeron.nak.unicast.delay=${formatDurationNs(nakUnicastDelayNs)} times ` +
        `aeron.nak.unicast.retry.delay.ratio=${nakUnicastRetryDelayRatio} must be less than 2^63 ns`;
}

function resolverSettingsProblem(config: NetworkConfig): string | undefined {
  const { resolverName = '', resolverInterface, nameResolverInitArgs } = config;
  switch (nameResolverKind(config)) {
    case 'default':
      return undefined;
    case 'csv_table':
      return nameResolverInitArgs === undefined ? 'aeron.name.resolver.init.args is required for csv_table' : undefined;
    case 'driver':
      if (resolverInterface === undefined) {
        return 'aeron.driver.resolver.interface is required for the driver name resolver';
      }
      return resolverName === ''
        ? 'aeron.driver.resolver.name is required with aeron.driver.resolver.interface'
        : undefined;
  }
}

function bootstrapNeighborsProblem({ resolverBootstrapNeighbor }: NetworkConfig): string | undefined {
  const count = resolverBootstrapNeighbor.length;
  return count <= MAX_BOOTSTRAP_NEIGHBORS
    ? undefined
    : `aeron.driver.resolver.bootstrap.neighbor has ${count} neighbors, must have at most ${MAX_BOOTSTRAP_NEIGHBORS}`;
}
