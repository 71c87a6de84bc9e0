// SPDX-License-Identifier: Apache-2.0
/** The name resolvers that work without contacting other drivers. */
import {
  type AtomicCounter,
  ConfigurationError,
  type Platform,
  preferredAddress,
  withFields,
} from '@aeron/core/internal';
import {
  type NameParameter,
  type NameResolution,
  type NameResolver,
  type ResolvedAddress,
  settledResolution,
} from '../channels/name-resolver.ts';

// Resolves names with the operating system. IPv4 addresses have precedence.

/** The timeout of a name lookup. It is longer than the operating system's usual timeout for a lookup. */
export const NAME_LOOKUP_TIMEOUT_NS = 30_000_000_000;

type ResolverPlatform = Pick<Platform, 'dns' | 'clock'>;

const LOOPBACK: ResolvedAddress = { family: 'IPv4', address: '127.0.0.1' };

/** @source aeron-driver/DefaultNameResolver */
export class DefaultNameResolver implements NameResolver {
  readonly name = 'default';
  readonly #platform: ResolverPlatform;

  constructor(platform: ResolverPlatform) {
    this.#platform = platform;
  }

  lookup(name: string): string {
    return name;
  }

  /** As in Java Aeron, an empty host name resolves to the loopback address. */
  resolve(host: string): NameResolution {
    if (host === '') {
      return settledResolution(LOOPBACK);
    }
    const { dns, clock } = this.#platform;
    const lookup = dns.lookup(host);
    const deadlineNs = clock.nanoTime() + NAME_LOOKUP_TIMEOUT_NS;
    let result: 'pending' | ResolvedAddress | undefined = 'pending';
    return {
      poll: () => {
        if (result === 'pending' && (lookup.state !== 'pending' || clock.nanoTime() >= deadlineNs)) {
          result = lookup.state === 'resolved' ? preferredAddress(lookup.addresses) : undefined;
        }
        return result;
      },
    };
  }
}

// Resolves names with a table, for tests. Each row has a name, two hosts, and a counter. Writing to the counter
// switches between the hosts or makes the name unknown. The table's format is `name,host,hostOnReResolution|…`. Runs in
// the native-resource agent.

export const MAX_CSV_ROWS = 1024;

/** The values of a row's counter, which select the host that the row's name resolves to. */
export const CsvToggle = { DISABLED: -1, INITIAL_HOST: 0, RE_RESOLUTION_HOST: 1 } as const;

export interface CsvRow {
  readonly name: string;
  readonly initialHost: string;
  readonly reResolutionHost: string;
}

const COLUMN_COUNT = 3;

/** @throws ConfigurationError for a malformed row, or too many rows. */
export function parseCsvTable(text: string): readonly CsvRow[] {
  const rows = text.split('|').filter((row) => row !== '');
  if (rows.length > MAX_CSV_ROWS) {
    throw new ConfigurationError(`the name table has ${rows.length} rows, must have at most ${MAX_CSV_ROWS}`);
  }
  return rows.map((row) => {
    const columns = row.split(',').map((column) => column.trim());
    const [name = '', initialHost = '', reResolutionHost = ''] = columns;
    if (columns.length !== COLUMN_COUNT || columns.includes('')) {
      throw new ConfigurationError(
        withFields`a row of the name table must have the format name,host,hostOnReResolution: row=${row}`,
      );
    }
    return { name, initialHost, reResolutionHost };
  });
}

export interface CsvRowWithToggle extends CsvRow {
  readonly toggle: Pick<AtomicCounter, 'get'>;
}

/** @source aeron-driver/aeron_csv_table_name_resolver */
export class CsvNameResolver implements NameResolver {
  readonly name = 'csv';
  readonly #rows: ReadonlyMap<string, CsvRowWithToggle>;
  readonly #delegate: NameResolver;

  /**
   * @param delegate resolves the host that a row of the table gives for a name. The delegate also resolves names that
   * have no row.
   */
  constructor(rows: readonly CsvRowWithToggle[], delegate: NameResolver) {
    this.#rows = new Map(rows.map((row) => [row.name, row]));
    this.#delegate = delegate;
  }

  lookup(name: string, parameter: NameParameter, isReLookup: boolean): string {
    return this.#delegate.lookup(name, parameter, isReLookup);
  }

  resolve(host: string, parameter: NameParameter, isReResolution: boolean): NameResolution {
    const row = this.#rows.get(host);
    if (row === undefined) {
      return this.#delegate.resolve(host, parameter, isReResolution);
    }
    switch (row.toggle.get()) {
      case CsvToggle.DISABLED:
        return settledResolution(undefined);
      case CsvToggle.RE_RESOLUTION_HOST:
        return this.#delegate.resolve(row.reResolutionHost, parameter, isReResolution);
      default:
        return this.#delegate.resolve(row.initialHost, parameter, isReResolution);
    }
  }
}
