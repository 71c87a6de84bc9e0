// SPDX-License-Identifier: Apache-2.0
import { AdminRequestType, CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { isRequestAuthorised } from './request-actions.ts';

const { AdminRequest, BackupQuery } = CLUSTER_SCHEMA.messages;
const isSnapshot = (actionId: number, type: unknown) =>
  actionId === AdminRequest.templateId && type === AdminRequestType.SNAPSHOT;

it.each<[string, typeof isSnapshot, string[]]>([
  ['allows everything', () => true, ['AdminRequest', 'MemberRequest', 'MemberJoinRequest']],
  ['denies snapshots', (actionId, type) => !isSnapshot(actionId, type), []],
  ['denies backups', (actionId) => actionId !== BackupQuery.templateId, ['AdminRequest', 'MemberRequest']],
  [
    'allows only snapshots and backups',
    (actionId, type) => isSnapshot(actionId, type) || actionId === BackupQuery.templateId,
    ['AdminRequest'],
  ],
])('a policy for Java Aeron that %s lets no client change the members by accident', (_, allows, expected) => {
  const service = { isAuthorised: (_protocolId: number, actionId: number, type: unknown) => allows(actionId, type) };
  const names = ['AdminRequest', 'MemberRequest', 'MemberJoinRequest'] as const;
  expect(names.filter((name) => isRequestAuthorised(service, name, new Uint8Array(0)))).toEqual(expected);
});
