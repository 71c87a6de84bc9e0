// SPDX-License-Identifier: Apache-2.0
/** Checks the options of a gateway before anything starts, and rejects those that are unsafe. See ADR 283. */

import { randomUUID } from 'node:crypto';
import { BlockList, isIP } from 'node:net';
import { ConfigurationError, Expect, type MessageText, type OptionKinds, withFields } from '@aeron/base/internal';
import { PORT_MAX } from '@aeron/core/internal';
import { allowsPlaintext, checkDeclaration, type Rules, traceHeaderNames } from '@aeron/service-protocol/internal';
import { GATEWAY_LIMITS } from './limits.ts';
import type { GatewayOptions, IdentityProvider } from './options.ts';
import { describeService, type ServiceDescription } from './service-description.ts';

export interface MemberInfo {
  readonly defaultPort: number;
  readonly securityKeyFile?: string | undefined;
  readonly securityPeersFile?: string | undefined;
  /** The cluster name in the member's key file. Undefined if the member has no key. */
  readonly cluster?: string | undefined;
  readonly hasAuthenticator: boolean;
  readonly rules: Rules;
  /** Returns the token in the given file, or in the member's default file. */
  readonly readLocalToken: (tokenFile: string | undefined) => string;
}

/** The validated options of a gateway, with defaults. Plain data, so it can be passed to the gateway's thread. */
export interface GatewayConfig extends Pick<GatewayOptions, 'tls' | 'peersFile' | 'provider' | 'revokedFile'> {
  /** The host to listen on, written as in a URL: an IPv6 address is in brackets. */
  readonly host: string;
  readonly port: number;
  /** True if the user chose no port. If the default port is taken, the gateway then falls back to a free one. */
  readonly isDefaultPort: boolean;
  /**
   * Whether the gateway opens its cluster session at startup, so that clients that fail over to it need not wait. A
   * gateway on the default address connects lazily, because it often has no clients and a session costs memory and CPU.
   */
  readonly connectsAtStart: boolean;
  /** The only accepted token, if nothing in the cluster identifies callers. Its holder has full access. */
  readonly localToken: string | undefined;
  readonly cluster: MemberInfo['cluster'];
  readonly proxies: readonly Subnet[];
  readonly origins: readonly string[];
  readonly maxConnections: number;
  readonly service: ServiceDescription;
  /** The name of the BroadcastChannel on which `serveInputChecks` listens. */
  readonly checkChannel: string;
  /** The HTTP headers that carry a trace. The gateway's thread can't ask the application's propagator itself. */
  readonly traceHeaderNames: readonly string[];
}

type Subnet = readonly [address: string, prefixLength: number, family: 'ipv4' | 'ipv6'];

const REQUIRED_STRING = Expect.required(Expect.name);

const GATEWAY_OPTION_TYPES: OptionKinds<GatewayOptions> = {
  address: Expect.name,
  tls: Expect.record,
  proxies: Expect.listOf(Expect.name),
  origins: Expect.listOf(Expect.name),
  tokenFile: Expect.name,
  peersFile: Expect.name,
  provider: Expect.record,
  revokedFile: Expect.name,
  maxConnections: Expect.integer(4),
};

export const TOKEN_ADVICE =
  "Configure keys for the member, or set the gateway's peersFile (--gateway-peers-file) or provider (--gateway-jwks)";

/**
 * Checks the options of a gateway, and adds the defaults.
 *
 * @param option `true` for the defaults, an address, or the options.
 * @throws ConfigurationError.
 */
export function resolveGatewayConfig(option: true | string | GatewayOptions, info: MemberInfo): GatewayConfig {
  const options: GatewayOptions = option === true ? {} : typeof option === 'string' ? { address: option } : option;
  requireValid(Expect.record.accepts(options), withFields`expected true, host:port or an object: gateway=${option}`);
  // Reject unknown options. Otherwise a misspelled option could silently disable a feature such as revocation.
  checkDeclaration('gateway', options, GATEWAY_OPTION_TYPES);
  const { tls, provider, revokedFile, proxies = [], origins = [], peersFile = info.securityPeersFile } = options;
  const { address = `localhost:${info.defaultPort > PORT_MAX ? 0 : info.defaultPort}` } = options;
  const [, host = '', port] = /^(\[[\da-f:.]+\]|[\w.-]+):(\d{1,5})$/i.exec(address) ?? [];
  requireValid(Number(port) <= PORT_MAX, withFields`the gateway address must be host:port: address=${address}`);
  if (tls !== undefined) {
    checkDeclaration('gateway.tls', tls, { certFile: REQUIRED_STRING, keyFile: REQUIRED_STRING });
    requireValid(
      !`${tls.certFile}${tls.keyFile}`.includes('-----'),
      'gateway.tls must name files, but it contains PEM text',
    );
  }
  if (provider !== undefined) {
    checkProvider(provider);
  }
  const hasIssuer = peersFile !== undefined || provider !== undefined;
  const identifiesCallers = hasIssuer || info.hasAuthenticator || info.securityKeyFile !== undefined;
  requireValid(
    !identifiesCallers || options.tokenFile === undefined,
    withFields`tokenFile is only for a gateway without keys, an authenticator or a token issuer: tokenFile=${options.tokenFile}`,
  );
  requireValid(
    hasIssuer || (allowsPlaintext(host) && proxies.length === 0),
    withFields`a gateway on a non-loopback address or behind a proxy requires a token issuer: address=${address}. ${TOKEN_ADVICE}`,
  );
  requireValid(
    allowsPlaintext(host) || tls !== undefined || proxies.length > 0,
    withFields`a gateway on a non-loopback address requires TLS to protect its tokens: address=${address}. Set tls (--gateway-cert and --gateway-key), or list the proxies that terminate TLS (--gateway-proxies)`,
  );
  requireValid(
    hasIssuer || revokedFile === undefined,
    withFields`revokedFile is set, but the gateway has no token issuer: revokedFile=${revokedFile}`,
  );
  origins.filter((origin) => origin !== '*').forEach(checkOrigin);
  requireValid(
    !allowsPlaintext(host) || proxies.length === 0 || proxies.map(parseProxySubnet).some(includesLoopback),
    withFields`no proxy can reach a gateway that listens on loopback: address=${address} proxies=${proxies}. Use a different address (--gateway)`,
  );
  return {
    host,
    port: Number(port),
    isDefaultPort: options.address === undefined,
    connectsAtStart: options.address !== undefined,
    cluster: info.cluster,
    traceHeaderNames: traceHeaderNames(),
    tls,
    proxies: proxies.map(parseProxySubnet),
    origins,
    peersFile,
    provider,
    revokedFile,
    maxConnections: options.maxConnections ?? GATEWAY_LIMITS.connectionCount,
    service: describeService(info.rules),
    checkChannel: `aeron-gateway-${randomUUID()}`,
    localToken: identifiesCallers ? undefined : info.readLocalToken(options.tokenFile),
  };
}

export function isUrl(text: string): boolean {
  return text.includes('://');
}

/** Checks that an origin is written exactly as a browser sends it, because origins are compared as strings. */
function checkOrigin(origin: string): void {
  requireValid(
    !origin.includes('*'),
    withFields`an origin cannot be a pattern: origin=${origin}. List each origin, or allow all with *`,
  );
  const { protocol = '', host = '' } = URL.canParse(origin) ? new URL(origin) : {};
  requireValid(
    /^[\w.:[\]-]+$/.test(host) && !/^(wss?|file):/.test(protocol) && origin === `${protocol}//${host}`,
    withFields`expected the origin of a page, in lower case and without a path or a default port, such as https://app.example.com or capacitor://localhost: origin=${origin}`,
  );
}

function includesLoopback(network: Subnet): boolean {
  const list = new BlockList();
  list.addSubnet(...network);
  return allowsPlaintext(network[0]) || list.check('127.0.0.1') || list.check('::1', 'ipv6');
}

function checkProvider(provider: IdentityProvider): void {
  checkDeclaration('gateway.provider', provider, {
    jwks: REQUIRED_STRING,
    issuer: REQUIRED_STRING,
    audience: REQUIRED_STRING,
    claim: Expect.name,
  });
  const { jwks, issuer, audience, claim = 'sub' } = provider;
  for (const [name, value] of Object.entries({ issuer, audience, claim })) {
    requireValid(
      !/^\s|\s$|\*/.test(value),
      `claims are matched exactly, so a wildcard or surrounding whitespace never matches: gateway.provider.${name}=${JSON.stringify(value)}`,
    );
  }
  const url = URL.canParse(jwks) ? new URL(jwks) : undefined;
  requireValid(
    !isUrl(jwks) || url?.protocol === 'https:' || (url?.protocol === 'http:' && allowsPlaintext(url.hostname)),
    withFields`an identity provider's keys must be loaded over https or from a file: jwks=${jwks}`,
  );
}

function parseProxySubnet(text: string): Subnet {
  const [, address = '', length] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const [family, bitCount] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const prefixLength = Number(length ?? bitCount);
  requireValid(
    isIP(address) !== 0 && prefixLength <= bitCount,
    withFields`a proxy must be an IP address, or a network such as 10.0.0.0/8: proxy=${text}`,
  );
  requireValid(
    prefixLength < bitCount || /[^0.:]/.test(address),
    withFields`a proxy address cannot be a wildcard address: proxy=${text}. Specify the address or the network from which the proxy connects`,
  );
  return [address, prefixLength, family];
}

function requireValid(isValid: boolean, problem: MessageText): void {
  if (!isValid) {
    throw new ConfigurationError(problem);
  }
}
