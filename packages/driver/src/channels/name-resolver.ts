// SPDX-License-Identifier: Apache-2.0
/**
 * Resolves names to addresses. Resolutions are polled, because they can take seconds and agents must not block. Every
 * resolution completes eventually.
 */
import { type MessageText, withFields } from '@aeron/core/internal';

/** The URI parameter that contains the name. */
export type NameParameter = 'endpoint' | 'control';

/** The address of a resolved name. It can contain a scope, as in `fe80::1%eth0`. */
export interface ResolvedAddress {
  readonly family: 'IPv4' | 'IPv6';
  readonly address: string;
}

/** The result of a lookup, which can still be pending. */
export interface NameResolution {
  /**
   * @returns `pending`, the address, or undefined if the name has no address. Once the result is no longer `pending`,
   * it does not change.
   */
  poll(): 'pending' | ResolvedAddress | undefined;
}

/** Resolves names of hosts and drivers. @source aeron-driver/NameResolver */
export interface NameResolver {
  /** The name of the resolver, for error messages. */
  readonly name: string;
  /**
   * Replaces `name` before it is split into host and port. Returns another `host:port`, or `name` itself.
   *
   * @param isReLookup whether the name was resolved before.
   */
  lookup(name: string, parameter: NameParameter, isReLookup: boolean): string;
  /** Starts to look up an address. @param host a name, or a numeric address without brackets. */
  resolve(host: string, parameter: NameParameter, isReResolution: boolean): NameResolution;
}

export function settledResolution(result: ResolvedAddress | undefined): NameResolution {
  return { poll: () => result };
}

/**
 * Returns the error message for a name without an address. It uses the words "Unable to resolve host" and "unresolved"
 * from the C and the Java driver, because users search for them.
 */
export function unresolvedProblem(
  parameter: NameParameter | 'interface',
  text: string,
  { name }: Pick<NameResolver, 'name'>,
): MessageText {
  return withFields`Unable to resolve host: unresolved - ${parameter}=${text}, name-resolver=${name}`;
}

/** A resolver that must be polled. */
export interface NameResolverAgent extends NameResolver {
  /** Whether `doWork` has anything to do. */
  readonly hasOwnWork?: boolean;
  /** @returns the amount of work done. */
  doWork(): number;
  /** Called once when the driver stops. */
  close(): void;
}
