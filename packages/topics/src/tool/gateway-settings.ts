// SPDX-License-Identifier: Apache-2.0
/** The gateway options of `aeron-topics serve`. Each can also be set as an environment variable. */

import { ConfigurationError, integer, list, type SettingsConfig, settingsTable, text } from '@aeron/core/internal';
import type { ServeOptions } from '@aeron/typed';

const gatewayRow = (suffix: string, doc: string) => ({ property: `aeron.topics.gateway${suffix}`, doc });

export const gatewaySettings = settingsTable({
  gateway: text(
    gatewayRow(
      '',
      'Address for HTTP and WebSocket clients, or "off" to disable the gateway. Default: localhost, on the port of --self plus 80.',
    ),
  ),
  gatewayCert: text(gatewayRow('.cert', 'The certificate chain for TLS, as a PEM file.')),
  gatewayKey: text(gatewayRow('.key', "The private key of the gateway's TLS certificate.")),
  gatewayProxies: list(gatewayRow('.proxies', 'The addresses or networks of the proxies that terminate TLS.')),
  gatewayOrigins: list(
    gatewayRow('.origins', 'The web origins that may use the gateway, such as https://app.example.com.'),
  ),
  gatewayTokenFile: text(
    gatewayRow(
      '.token.file',
      'The file with the token of a gateway without keys or a token issuer. It is created if it is missing. Default: gateway.token in --directory.',
    ),
  ),
  gatewayPeersFile: text(
    gatewayRow(
      '.peers.file',
      'A peers file with the public keys that may sign tokens for the gateway. Default: --security-peers-file.',
    ),
  ),
  gatewayJwks: text(
    gatewayRow(
      '.jwks',
      'Makes the gateway accept tokens from an identity provider. The value is the URL or path of its JSON Web Key Set (JWKS).',
    ),
  ),
  gatewayIssuer: text(gatewayRow('.issuer', "The iss claim that the identity provider's tokens must have.")),
  gatewayAudience: text(
    gatewayRow(
      '.audience',
      "The audience that the identity provider's tokens must name. It is read from the aud claim, or else from client_id or azp.",
    ),
  ),
  gatewayClaim: text(gatewayRow('.claim', 'The claim that identifies the user. Default: sub.')),
  gatewayRevokedFile: text(
    gatewayRow('.revoked.file', 'A file of revoked callers, tokens or token ids, one per line.'),
  ),
  gatewayMaxConnections: integer(
    gatewayRow('.max.connections', 'Maximum number of connections to the gateway. Default: 10000.'),
  ),
});

type GatewaySettings = SettingsConfig<typeof gatewaySettings>;
type Name = keyof typeof gatewaySettings.rows;

export const GATEWAY_OPTIONS: Readonly<Record<Name, string>> = {
  gateway: '--gateway <host:port|off>',
  gatewayCert: '--gateway-cert <path>',
  gatewayKey: '--gateway-key <path>',
  gatewayProxies: '--gateway-proxies <networks>',
  gatewayOrigins: '--gateway-origins <origins>',
  gatewayTokenFile: '--gateway-token-file <path>',
  gatewayPeersFile: '--gateway-peers-file <path>',
  gatewayJwks: '--gateway-jwks <url|path>',
  gatewayIssuer: '--gateway-issuer <iss>',
  gatewayAudience: '--gateway-audience <aud>',
  gatewayClaim: '--gateway-claim <name>',
  gatewayRevokedFile: '--gateway-revoked-file <path>',
  gatewayMaxConnections: '--gateway-max-connections <n>',
};

export const GATEWAY_OPTION_NAMES = Object.keys(GATEWAY_OPTIONS) as readonly Name[];

/** Builds the gateway options. @throws ConfigurationError if a given option requires another one that is missing. */
export function gatewayOf(settings: GatewaySettings): ServeOptions['gateway'] {
  const { gateway, gatewayCert, gatewayKey, gatewayJwks, gatewayIssuer, gatewayAudience, gatewayClaim } = settings;
  if (gateway === 'off') {
    return undefined;
  }
  const throwMissingOption = (name: Name): never => {
    throw new ConfigurationError(`the given gateway options also require ${GATEWAY_OPTIONS[name]}`);
  };
  return {
    address: gateway,
    proxies: settings.gatewayProxies,
    origins: settings.gatewayOrigins,
    tokenFile: settings.gatewayTokenFile,
    peersFile: settings.gatewayPeersFile,
    revokedFile: settings.gatewayRevokedFile,
    maxConnections: settings.gatewayMaxConnections,
    ...((gatewayCert ?? gatewayKey) !== undefined && {
      tls: {
        certFile: gatewayCert ?? throwMissingOption('gatewayCert'),
        keyFile: gatewayKey ?? throwMissingOption('gatewayKey'),
      },
    }),
    ...((gatewayJwks ?? gatewayIssuer ?? gatewayAudience ?? gatewayClaim) !== undefined && {
      provider: {
        jwks: gatewayJwks ?? throwMissingOption('gatewayJwks'),
        issuer: gatewayIssuer ?? throwMissingOption('gatewayIssuer'),
        audience: gatewayAudience ?? throwMissingOption('gatewayAudience'),
        claim: gatewayClaim,
      },
    }),
  };
}
