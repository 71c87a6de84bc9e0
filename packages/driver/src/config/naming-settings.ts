// SPDX-License-Identifier: Apache-2.0
/** Settings for name resolution. */
import { choice, duration, list, settingsTable, text } from '@aeron/core/internal';
import { hostAndPortProblem } from './checks.ts';

export const namingSettings = settingsTable(
  {
    nameResolverSupplier: choice(['default', 'driver', 'csv_table'], {
      property: 'aeron.name.resolver.supplier',
      default: 'default',
      aliases: {
        aeron_default_name_resolver_supplier: 'default',
        aeron_driver_name_resolver_supplier: 'driver',
        aeron_csv_table_name_resolver_supplier: 'csv_table',
      },
      doc: 'How host names are resolved. `default` asks the operating system, `driver` exchanges names with other drivers, and `csv_table` uses a fixed table. Setting `resolverInterface` implies `driver`.',
    }),
    nameResolverInitArgs: text({
      property: 'aeron.name.resolver.init.args',
      doc: 'Table of host names for the `csv_table` name resolver. Each row has the form `name,host,hostOnReResolution`, and rows are separated by `|`.',
    }),
    resolverName: text({
      property: 'aeron.driver.resolver.name',
      maxLength: 512,
      doc: 'Name by which other drivers resolve this driver. Required if `resolverInterface` is set.',
    }),
    resolverInterface: text({
      property: 'aeron.driver.resolver.interface',
      check: hostAndPortProblem,
      doc: 'Address for exchanging names with other drivers, as `host:port`.',
    }),
    resolverBootstrapNeighbor: list({
      property: 'aeron.driver.resolver.bootstrap.neighbor',
      default: '',
      doc: 'Drivers that this driver contacts first to exchange names. List up to 20 `host:port` addresses, separated by commas. Malformed addresses are skipped.',
    }),
    resolverNeighborTimeoutNs: duration({
      property: 'aeron.driver.resolver.neighbor.timeout',
      isClamped: true,
      default: '10s',
      min: '1ms',
      doc: 'Time after which an unresponsive neighbor driver and its names are removed.',
    }),
    resolverSelfResolutionIntervalNs: duration({
      property: 'aeron.driver.resolver.self.resolution.interval',
      isClamped: true,
      default: '1s',
      min: '1ms',
      doc: 'How often the driver announces its own name to neighbor drivers.',
    }),
    resolverNeighborResolutionIntervalNs: duration({
      property: 'aeron.driver.resolver.neighbor.resolution.interval',
      isClamped: true,
      default: '2s',
      min: '1ms',
      doc: 'How often the driver forwards the names of other drivers to its neighbors.',
    }),
    resolverBootstrapNeighborResolutionIntervalNs: duration({
      property: 'aeron.driver.resolver.bootstrap.neighbor.resolution.interval',
      isClamped: true,
      default: '10s',
      min: '1ms',
      doc: 'How often the name of an unresponsive bootstrap neighbor is resolved again.',
    }),
    reResolutionCheckIntervalNs: duration({
      property: 'aeron.driver.reresolution.check.interval',
      default: '1s',
      doc: 'How often the driver re-resolves the names of inactive endpoints, and renews its multicast memberships. 0: never.',
    }),
  },
  'Name resolution',
);
