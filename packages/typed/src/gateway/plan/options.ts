// SPDX-License-Identifier: Apache-2.0
/** What a user can say about a gateway. All of it is plain data, because the gateway has its own thread. */

/** The options of a gateway. It reads all of their files again every second. */
export interface GatewayOptions {
  /**
   * `host:port` to listen at. The default is `localhost` with the port of `self` plus 80, or with a free port if that
   * one is taken. Any host but loopback needs tokens, and `tls` or `proxies`.
   */
  readonly address?: string | undefined;
  /** The certificate chain and its private key, as PEM files. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
  /**
   * The addresses or networks of the proxies that end TLS, such as `10.0.0.0/8`. With them, the gateway demands tokens.
   * Without `tls`, it serves no other address, except for `/ready`.
   */
  readonly proxies?: readonly string[] | undefined;
  /** The web pages that may use the gateway, such as `https://app.example.com`. `*` needs tokens. Default: none. */
  readonly origins?: readonly string[] | undefined;
  /** The keys with the role client in this file can issue tokens for their own names. Default: `securityPeersFile`. */
  readonly peersFile?: string | undefined;
  /** Accepts the tokens of an identity provider too. */
  readonly provider?: IdentityProvider | undefined;
  /** Each line of this file is the name of a caller or the `jti` of a token that the gateway refuses. */
  readonly revokedFile?: string | undefined;
  /** Default: 10,000. The gateway never takes more than half of the file descriptors of the process. */
  readonly maxConnections?: number | undefined;
}

/** Whoever signs JSON Web Tokens for your users. */
export interface IdentityProvider {
  /** Its public keys, as a JSON Web Key Set: an `https` URL, or the path of a file. */
  readonly jwks: string;
  /** The `iss` that a token must have. */
  readonly issuer: string;
  /** The `aud` that a token must have. */
  readonly audience: string;
  /** The claim that names the user; default `sub`. The caller is `user:` and its value, so it is never a key's name. */
  readonly claim?: string | undefined;
}
