// SPDX-License-Identifier: Apache-2.0
/** Resolves a cluster's host names and logs address problems. It runs in the background, so it never delays startup. */
import {
  Backoff,
  type ComponentLogger,
  isLoopback,
  type MessageText,
  type NameLookup,
  type Platform,
  plainText,
  preferredAddress,
  type Server,
  type SocketAddress,
} from '@aeron/core/internal';
import {
  type AddressFinding,
  type AddressView,
  checkLoopback,
  checkNames,
  checkPortNumbers,
  type Endpoint,
  endpointsOf,
  isWildcard,
  parseEndpoint,
} from './address-findings.ts';
import type { ConsensusModuleConfig } from './consensus-module-config.ts';

const FIRST_POLL_MS = 10;
const MAX_POLL_MS = 10_000;

type AddressDependencies = Pick<Platform, 'datagrams' | 'dns' | 'scheduler'>;

/** The endpoints in a member's settings. A joining member knows only some addresses of the other members. */
export function memberEndpoints({ members, clusterMemberId, join }: ConsensusModuleConfig): Endpoint[] {
  return [...endpointsOf(members, clusterMemberId), ...join.map((each) => parseEndpoint(each, 'consensus', false))];
}

export function backupEndpoints(catchupEndpoint: string, consensusEndpoints: readonly string[]): Endpoint[] {
  const members = consensusEndpoints.map((each) => parseEndpoint(each, 'consensus', false));
  return [parseEndpoint(catchupEndpoint, 'catchup', true), ...members];
}

export class AddressCheck {
  /** The first error that was logged. It explains why the member can't reach others. */
  firstError: MessageText | undefined;
  readonly #endpoints: readonly Endpoint[];
  readonly #platform: AddressDependencies;
  readonly #lookups = new Map<string, NameLookup>();
  readonly #loggedMessages = new Set<string>();
  #timer: unknown;

  constructor(endpoints: readonly Endpoint[], platform: AddressDependencies) {
    this.#endpoints = endpoints;
    this.#platform = platform;
    for (const host of new Set(endpoints.map((each) => each.host))) {
      this.#lookups.set(host, platform.dns.lookup(host));
    }
  }

  get isPending(): boolean {
    return [...this.#lookups.values()].some(({ state }) => state === 'pending');
  }

  /** Returns the endpoints with the current results of their DNS lookups. */
  view(): AddressView {
    const resolved = this.#endpoints.flatMap((endpoint) => {
      const address = preferredAddress(this.#lookups.get(endpoint.host)?.addresses ?? []);
      return address === undefined ? [] : [{ ...endpoint, ...address }];
    });
    const local = this.#localAddresses();
    const isLocal = ({ address }: SocketAddress): boolean => isLoopback(address) || (local?.includes(address) ?? true);
    return { endpoints: this.#endpoints, resolved, isLocal };
  }

  /**
   * Logs address errors as the names resolve, until `close`. Two findings are not logged, because they can occur in a
   * healthy startup: unresolved names (the driver has its own resolver), and an own address that is not local (a member
   * may list its external address).
   */
  watch(logger: ComponentLogger, backoffMs = new Backoff(FIRST_POLL_MS, MAX_POLL_MS)): void {
    this.#timer = undefined;
    const { endpoints, resolved, isLocal } = this.view();
    const resolvedView = { endpoints: resolved, resolved, isLocal };
    const wildcards = resolved.filter(({ address }) => isWildcard(address));
    const loopback = checkLoopback(resolvedView);
    this.#logErrors(logger, [
      ...checkNames({ ...resolvedView, endpoints: wildcards }),
      loopback,
      ...portFindings(resolvedView),
    ]);
    // Keep checking while names are unresolved: loopback is an error only if other members are on other machines.
    const isLoopbackCheckUndecided = loopback.level === 'warning' && resolved.length < endpoints.length;
    if (this.isPending || isLoopbackCheckUndecided) {
      this.#timer = this.#platform.scheduler.after(backoffMs.next(), () => this.watch(logger, backoffMs), false);
      for (const [host, lookup] of this.#lookups) {
        this.#lookups.set(
          host,
          isLoopbackCheckUndecided && lookup.state === 'failed' ? this.#platform.dns.lookup(host) : lookup,
        );
      }
    } else if (
      loopback.level === 'warning' &&
      resolved.some((each) => isLoopback(each.address) !== isLoopback(each.host))
    ) {
      // Warn only if a host name resolves to loopback, which may be accidental. An explicit `localhost` is intentional.
      logger.log('SETTINGS', loopback.text);
    }
  }

  /** Logs every error known so far, because it may explain why startup failed. */
  explainFailure(logger: ComponentLogger): void {
    this.close();
    const { endpoints, resolved, isLocal } = this.view();
    const endpointsWithLookupDone = endpoints.filter(({ host }) => this.#lookups.get(host)?.state !== 'pending');
    const resolvedView = { endpoints: resolved, resolved, isLocal };
    this.#logErrors(logger, [
      ...checkNames({ ...resolvedView, endpoints: endpointsWithLookupDone }),
      checkLoopback(resolvedView),
      ...portFindings(resolvedView),
    ]);
  }

  close(): void {
    if (this.#timer !== undefined) {
      this.#platform.scheduler.cancel(this.#timer);
      this.#timer = undefined;
    }
  }

  #localAddresses(): string[] | undefined {
    try {
      return this.#platform.datagrams.interfaces().map(({ address }) => address);
    } catch {
      // A sandbox may forbid listing interfaces, as systemd does without AF_NETLINK. All addresses then count as local.
      return undefined;
    }
  }

  #logErrors(logger: ComponentLogger, findings: readonly AddressFinding[]): void {
    for (const { text } of findings.filter(({ level }) => level === 'error')) {
      if (!this.#loggedMessages.has(plainText(text))) {
        this.#loggedMessages.add(plainText(text));
        this.firstError ??= text;
        logger.log('ADDRESS_MISCONFIGURED', text);
      }
    }
  }
}

/** Checks the port numbers of the endpoints that come from a member list. */
export function portFindings({ resolved }: AddressView): AddressFinding[] {
  return checkPortNumbers(resolved.filter(({ memberId }) => memberId !== undefined));
}

/** Starts a server, and keeps the address check running until that server closes. @throws any error from `start`. */
export async function startWithAddressCheck<Started extends Pick<Server, 'close'>>(
  check: AddressCheck,
  logger: ComponentLogger,
  start: () => Promise<Started>,
): Promise<Started> {
  check.watch(logger);
  try {
    const server = await start();
    const close = (): void => {
      check.close();
      server.close();
    };
    return { ...server, close };
  } catch (error) {
    check.explainFailure(logger);
    throw error;
  }
}
