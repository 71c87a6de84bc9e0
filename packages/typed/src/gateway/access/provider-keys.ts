// SPDX-License-Identifier: Apache-2.0
/** The public keys of an identity provider, from a file or a URL. */
import { AeronError } from '@aeron/base/internal';
import { messageOf } from '@aeron/services/internal';
import { createLocalJWKSet, createRemoteJWKSet, errors, type JWTVerifyGetKey } from 'jose';
import { isUrl } from '../plan/plan.ts';
import { type OnError, refusal } from './refusal.ts';
import { Watched } from './watched.ts';

const REFRESH_MS = 60_000;
/**
 * The shortest time between two fetches of the keys. Anybody can cause a fetch with a token that names an unknown key,
 * and must not be able to flood the provider that way.
 */
const COOLDOWN_MS = 5000;

export interface ProviderKeys {
  readonly find: JWTVerifyGetKey;
  /** @returns whether the keys have changed since the last call. */
  check(): boolean;
}

export function providerKeys(jwks: string, onError: OnError): ProviderKeys {
  if (isUrl(jwks)) {
    return fetchedKeys(jwks, onError);
  }
  const file = new Watched([jwks], (text) => createLocalJWKSet(JSON.parse(text)));
  return { find: (header, token) => file.value(header, token), check: () => file.check(onError) };
}

/**
 * Fetches the keys from a URL. The library's own cache never expires, and only this function triggers a reload. So the
 * known keys stay in use while the provider is down.
 */
function fetchedKeys(url: string, onError: OnError): ProviderKeys {
  const never = Number.POSITIVE_INFINITY;
  const keys = createRemoteJWKSet(new URL(url), { cacheMaxAge: never, cooldownDuration: never });
  let fetchedMs = -never;
  let fetching = Promise.resolve();
  let isDown = false;
  let checkedText: string | undefined;
  const refresh = (maxAgeMs: number): Promise<void> => {
    if (performance.now() >= fetchedMs + maxAgeMs) {
      fetchedMs = performance.now();
      fetching = keys.reload().then(
        () => {
          isDown = false;
        },
        (error) => {
          if (!isDown) {
            const cause = messageOf(error.cause ?? error);
            onError(
              new AeronError(
                'GATEWAY_KEYS',
                `the gateway can't fetch the keys of the identity provider: jwks=${url}: ${cause}`,
              ),
            );
          }
          isDown = true;
        },
      );
    }
    return fetching;
  };
  return {
    async find(header, token) {
      const known = async () =>
        keys.fresh
          ? keys(header, token).catch((error) =>
              error instanceof errors.JWKSNoMatchingKey ? undefined : Promise.reject(error),
            )
          : undefined;
      const key = (await known()) ?? (await refresh(COOLDOWN_MS).then(known));
      if (key !== undefined) {
        return key;
      }
      throw isDown
        ? refusal('UNAVAILABLE', "the gateway can't fetch the keys of the identity provider")
        : new errors.JWKSNoMatchingKey();
    },
    check() {
      void refresh(REFRESH_MS);
      const before = checkedText;
      checkedText = JSON.stringify(keys.jwks());
      return checkedText !== before;
    },
  };
}
