// SPDX-License-Identifier: Apache-2.0
import type { Identity } from '@aeron/codecs/internal';
import type { Catalog } from '../../storage/catalog.ts';
import { Permissions } from '../rules/permissions.ts';
import { checkPermissions, REQUIREMENTS } from './request-permissions.ts';

function allows(name: keyof typeof REQUIREMENTS, identity: string, hasKeys: boolean): boolean {
  try {
    checkPermissions(
      REQUIREMENTS[name],
      {},
      new Permissions(identity as Identity, hasKeys, ['shop:change:all']),
      {} as Catalog,
    );
    return true;
  } catch (error) {
    expect(error).toMatchObject({ errorCode: 'UNAUTHORISED_ACTION' });
    return false;
  }
}

it.each([
  ['local:7', true, true, true],
  ['member:node1', true, true, false],
  ['replica:vault', true, true, false],
  ['client:shop', true, false, false],
  ['address:10.0.0.9', true, false, false],
  ['address:10.0.0.9', false, true, false],
])('the files of a service: %s with hasKeys=%s may read: %s, may share: %s', (identity, hasKeys, mayRead, mayShare) => {
  expect(allows('ReadFileRequest', identity, hasKeys)).toBe(mayRead);
  expect(allows('ShareFilesRequest', identity, hasKeys)).toBe(mayShare);
});
