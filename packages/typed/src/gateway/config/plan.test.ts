// SPDX-License-Identifier: Apache-2.0
import { defineService } from '@aeron/thin-client';
import * as v from 'valibot';
import { type MemberInfo, resolveGatewayConfig } from './gateway-config.ts';

const first = defineService({ version: 1 }).command(
  'pay',
  v.object({ cents: v.pipe(v.bigint(), v.minValue(1n)) }),
  () => 1,
);
const config = (option: unknown, info: Partial<MemberInfo> = {}) =>
  resolveGatewayConfig(option as true, {
    defaultPort: 9080,
    hasAuthenticator: false,
    rules: first.rules,
    readLocalToken: (path = 'default') => `token in ${path}`,
    ...info,
  });
const provider = { jwks: 'https://a/keys', issuer: 'a', audience: 'b' };
const tls = { certFile: 'a', keyFile: 'b' };

it.each([
  ['0.0.0.0:80', 'requires a token issuer'],
  ['127.0.0.1.example.com:80', 'requires a token issuer'],
  [{ address: '[::]:80', tls }, 'requires a token issuer'],
  [{ proxies: ['127.0.0.1'] }, 'requires a token issuer'],
  [{ address: 'a:80', provider, proxies: [] }, 'requires TLS'],
  [{ provider, tokenFile: 'a' }, 'tokenFile=a'],
  [{ origins: ['null'] }, 'origin=null'],
  [{ origins: ['https://a/'] }, 'without a path'],
  [{ origins: ['https://*.example.com'] }, 'cannot be a pattern'],
  [{ origins: ['wss://a'] }, 'origin=wss://a'],
  [{ origins: ['https://a:443'] }, 'origin=https://a:443'],
  [{ origins: ['tauri://localhost/'] }, 'without a path'],
  [{ origins: ['localhost:3000'] }, 'origin=localhost:3000'],
  [{ provider: { ...provider, issuer: 'a\n' } }, 'never matches'],
  [{ provider: { ...provider, audience: '*' } }, 'never matches'],
  [{ provider, address: 'a:80', proxies: ['0.0.0.0'] }, 'a proxy address cannot be a wildcard address'],
  [{ provider, proxies: ['10.0.0.0/8'] }, 'listens on loopback'],
  [{ origins: 'https://a' }, 'origins must be an array'],
  [{ provider: { ...provider, jwks: 'http://a/keys' } }, 'over https'],
  [{ provider: { ...provider, audience: '' } }, 'gateway.provider: audience must be a non-empty string'],
  [{ provider, proxies: ['10.0.0.0/33'] }, 'proxy=10.0.0.0/33'],
  [{ revokedFile: 'a' }, 'no token issuer'],
  [{ revoked: 'a' }, 'unknown option: revoked='],
  ['9080', 'host:port'],
])('rejects %j', (option, problem) => {
  expect(() => config(option)).toThrow(problem);
});

it('has a local token only if nothing distinguishes callers', () => {
  expect(config(true)).toMatchObject({ host: 'localhost', port: 9080, localToken: 'token in default' });
  expect(config({ tokenFile: 'a' }).localToken).toBe('token in a');
  const keys = { securityKeyFile: 'a', securityPeersFile: 'b' };
  for (const each of [config(true, keys), config(true, { hasAuthenticator: true }), config({ provider })]) {
    expect(each.localToken).toBeUndefined();
  }
});

it('describes the inputs of the service as plain data', () => {
  expect(structuredClone(config(true)).service.commands).toMatchObject([
    { name: 'pay', input: { required: ['cents'], properties: { cents: { required: ['$bigint'] } } } },
  ]);
});
