// SPDX-License-Identifier: Apache-2.0
/**
 * Resolves names to addresses. Resolutions are polled, because they can take seconds and agents must not block. Every
 * resolution completes eventually.
 */
import { type MessageText, withFields } from '@aeron/core/internal';

/** The URI parameter that contains the name to resolve. */
export type NameParameter = 'endpoint' | 'control';

/** The address of a resolved name. It can contain a scope, as in `fe80::1%eth0`. */
export interface ResolvedAddress {
  readonly family: 'IPv4' | 'IPv6';
  readonly address: string;
}

/** The result of a lookup, which can still be pending. */
export interface NameResolution {
  /** Returns `pending`, the address, or undefined if the name has none. A completed result never changes. */
  poll(): 'pending' | ResolvedAddress | undefined;
}

/** Resolves names of hosts and drivers. @source aeron-driver/NameResolver */
export interface NameResolver {
  /** The name of the resolver, for error messages. */
  readonly name: string;
  /** Maps `name` to another `host:port`, or returns it unchanged. `isReLookup` is true if it was resolved before. */
  lookup(name: string, parameter: NameParameter, isReLookup: boolean): string;
  /** Starts to look up an address. @param host a name, or a numeric address without brackets. */
  resolve(host: string, parameter: NameParameter, isReResolution: boolean): NameResolution;
}

export function settledResolution(result: ResolvedAddress | undefined): NameResolution {
  return { poll: () => result };
}

/** The message's key words match those of the C and Java drivers, so that users can search for them. */
export function unresolvedNameMessage(
  parameter: NameParameter | 'interface',
  text: string,
  { name }: Pick<NameResolver, 'name'>,
): MessageText {
  return withFields`Unable to resolve host (unknown host): unresolved - ${parameter}=${text}, name-resolver=${name}`;
}

/** A resolver with background work, which the driver runs by calling `doWork`. */
export interface NameResolverAgent extends NameResolver {
  /** Whether `doWork` has anything to do. */
  readonly hasOwnWork?: boolean;
  /** Runs one duty cycle, and returns the work count. */
  doWork(): number;
  /** Called once when the driver stops. */
  close(): void;
}
