// SPDX-License-Identifier: Apache-2.0
/** The options of a gateway. They are all plain data, because they are passed to the gateway's own thread. */

/** The options of a gateway. Every second, the gateway rereads all files that these options name. */
export interface GatewayOptions {
  /**
   * The `host:port` at which the gateway listens. The default host is `localhost`. The default port is the port of
   * `self` plus 80, or any free port if that port is taken. On a host other than loopback, the gateway must require
   * tokens, and you must also give `tls` or `proxies`.
   */
  readonly address?: string | undefined;
  /** The certificate chain and its private key, as PEM files. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
  /**
   * The addresses or networks of the proxies that terminate TLS, such as `10.0.0.0/8`. If proxies are given, the
   * gateway requires tokens. With proxies but without `tls`, the gateway serves only requests from these proxies,
   * except for `/ready`.
   */
  readonly proxies?: readonly string[] | undefined;
  /**
   * The origins of the web pages that may use the gateway, such as `https://app.example.com` or
   * `capacitor://localhost`. `*` alone allows all, but only if the gateway requires tokens. Default: none.
   */
  readonly origins?: readonly string[] | undefined;
  /**
   * A peers file. Each key that has the role `client` in it can issue tokens for its own name. Default:
   * `securityPeersFile`.
   */
  readonly peersFile?: string | undefined;
  /** Accepts the tokens of an identity provider too. */
  readonly provider?: IdentityProvider | undefined;
  /** A file of revoked callers and tokens. Each line is the name of a caller, or the `jti` of a token. */
  readonly revokedFile?: string | undefined;
  /**
   * The maximum number of connections; default 10,000. The gateway never takes more than half of the file descriptors
   * of the process.
   */
  readonly maxConnections?: number | undefined;
}

/** The service that signs JSON Web Tokens for your users. */
export interface IdentityProvider {
  /** Its public keys, as a JSON Web Key Set: an `https` URL, or the path of a file. */
  readonly jwks: string;
  /** The `iss` that a token must have. */
  readonly issuer: string;
  /** The required audience. It is compared with `aud`, or, if that is missing, with `client_id` or else `azp`. */
  readonly audience: string;
  /**
   * The claim that names the user; default `sub`. The caller's name is `user:` followed by the claim's value, so it
   * never equals the name of a key.
   */
  readonly claim?: string | undefined;
}
