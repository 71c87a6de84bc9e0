// SPDX-License-Identifier: Apache-2.0
/** The options of a gateway. They are all plain data, because they are passed to the gateway's own thread. */

/** The options of a gateway. The gateway rereads the files in these options every second. */
export interface GatewayOptions {
  /**
   * The `host:port` at which the gateway listens. The default host is `localhost`. The default port is the port of
   * `self` plus 80, or any free port if that port is taken. On a host other than loopback, the gateway needs a token
   * issuer, and you must also give `tls` or `proxies`.
   */
  readonly address?: string | undefined;
  /** The certificate chain and its private key, as PEM files. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
  /**
   * The addresses or networks of the proxies that terminate TLS, such as `10.0.0.0/8`. If proxies are given, the
   * gateway needs a token issuer. With proxies but without `tls`, the gateway serves only requests from these proxies,
   * except for `/ready`.
   */
  readonly proxies?: readonly string[] | undefined;
  /**
   * The origins of the web pages that may use the gateway, such as `https://app.example.com` or
   * `capacitor://localhost`. `*` allows all origins. Default: none.
   */
  readonly origins?: readonly string[] | undefined;
  /**
   * The file with the token of a gateway that has no keys and no other token issuer. It is created if it is missing,
   * and read only at startup. Members that share the file accept the same token. Default: `gateway.token` in the
   * member's directory.
   */
  readonly tokenFile?: string | undefined;
  /**
   * The path of a peers file. Each key with the role `client` in that file can sign tokens, which identify the caller
   * by the key's name. Default: `securityPeersFile`.
   */
  readonly peersFile?: string | undefined;
  /** An identity provider whose tokens the gateway accepts, in addition to tokens signed by keys in `peersFile`. */
  readonly provider?: IdentityProvider | undefined;
  /** A file of revoked callers and tokens. Each line is the name of a caller, or the `jti` of a token. */
  readonly revokedFile?: string | undefined;
  /**
   * The maximum number of connections; default 10,000. Regardless of this value, the gateway uses at most half of the
   * process's file descriptors.
   */
  readonly maxConnections?: number | undefined;
}

/** The service that signs JSON Web Tokens for your users. */
export interface IdentityProvider {
  /** The provider's public keys, as a JSON Web Key Set: an `https` URL, or the path of a file. */
  readonly jwks: string;
  /** The required value of a token's `iss` claim. */
  readonly issuer: string;
  /** The required audience. It is compared with `aud`, or, if that is missing, with `client_id` or else `azp`. */
  readonly audience: string;
  /**
   * The claim that names the user; default `sub`. The caller's name is `user:` followed by the claim's value, so it
   * never equals the name of a key.
   */
  readonly claim?: string | undefined;
}
