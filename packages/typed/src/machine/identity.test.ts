// SPDX-License-Identifier: Apache-2.0
import type { ClientSession } from '@aeron/cluster/service/client-session';
import { identityOf } from './identity.ts';

it.each<[string, Uint8Array, string]>([
  ['nothing', Buffer.from(''), ''],
  ['a name', Buffer.from('zoë'), 'zoë'],
  ['bytes that are no text', Uint8Array.of(0xff), 'hex:ff'],
  ['a name that imitates those bytes', Buffer.from('hex:ff'), 'hex:6865783a6666'],
  ['a name that a snapshot would change', Buffer.from('\ufeffa'), 'hex:efbbbf61'],
])('a principal of %s has a distinct identity', (_, encodedPrincipal, identity) => {
  expect(identityOf({ encodedPrincipal } as ClientSession)).toBe(identity);
});
