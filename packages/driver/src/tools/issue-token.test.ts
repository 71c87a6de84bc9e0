// SPDX-License-Identifier: Apache-2.0
import { issueToken, signXEdDsa } from './issue-token.ts';

it('gives the signature of the known-answer test that Signal publishes for XEdDSA', () => {
  const key = new Uint8Array(32).fill(189, 8, 9);
  expect(signXEdDsa(key, new Uint8Array(200), new Uint8Array(64)).toString('hex')).toBe(
    '11c7f3e6c4df9e8a5150e1db3b30f92de3a3b3aa438656545fa7390f4bcc7bb2' +
      '6c431d9e90643e4f0eaa0e9c557766fa69ada576d63dcaf2ac326c11d0b97702',
  );
});

it('a token names its cluster and the time at which it was issued', () => {
  const token = issueToken(new Uint8Array(32), { cluster: 'production', issuedMs: 1500, expiresMs: 9500, id: 'a' });
  const claims: unknown = JSON.parse(Buffer.from(token.split('.')[1] as string, 'base64url').toString());
  expect(claims).toEqual({ aud: 'aeron:production', iat: 1, exp: 10, jti: 'a' });
});
