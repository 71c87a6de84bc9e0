// SPDX-License-Identifier: Apache-2.0
import type { Voters } from './configuration.ts';
import { explainWait, type StartupWaitInfo } from './explain-wait.ts';
import type { LogStateReport } from './messages.ts';

const EMPTY = { incarnationId: 0, candidateTermId: -1, sourceId: 0, isRejoining: true, hasLostData: false };
const STARTING = { incarnationId: 9 };
const RUNNING = { incarnationId: 9, candidateTermId: 3, isRejoining: false };
const CORRUPT = { incarnationId: 9, hasLostData: true };
const AS_EMPTY = { row: 'MAJORITY_LOST', repairCause: { kind: 'EMPTY', reason: '' } } as const;
const AS_CORRUPT = { repairCause: { kind: 'CORRUPT', reason: '' } } as const;

it.each<[string, Partial<StartupWaitInfo>, Partial<LogStateReport>[], string]>([
  ['WAITING_FOR_MEMBERS', AS_EMPTY, [STARTING, EMPTY, EMPTY], 'memberIds=4'],
  ['WAITING_FOR_MEMBERS', AS_EMPTY, [RUNNING, CORRUPT, EMPTY], 'memberIds=4'],
  ['MAJORITY_LOST', AS_EMPTY, [RUNNING, EMPTY, EMPTY], 'lostIds=0,2,3 unreachableIds=4'],
  ['WAITING_FOR_MEMBERS', AS_CORRUPT, [RUNNING, RUNNING, CORRUPT, STARTING], 'memberIds=3,4'],
  ['WAITING_FOR_MEMBERS', { ...AS_CORRUPT, hasLeader: true }, [RUNNING, RUNNING, CORRUPT, CORRUPT], 'memberIds=3,4'],
  ['NO_INTACT_COPY', AS_CORRUPT, [RUNNING, RUNNING, CORRUPT, CORRUPT], 'intact copy'],
  ['WAITING_FOR_RESTORE', { sourceId: 7 }, [EMPTY, EMPTY], 'memberIds=3,4 withoutThisBackupIds=1,2'],
  ['RESTORE_MISMATCH', { sourceId: 7 }, [EMPTY, EMPTY, EMPTY], 'withoutThisBackupIds=1,2,3'],
])('one of five members reports %s in case %#', (code, own, responses, text) => {
  const voters: Voters = { ids: [0, 1, 2, 3, 4], otherIds: [1, 2, 3, 4], quorum: 3, includesSelf: true };
  const disks = responses.map((response, index) => ({ ...EMPTY, ...response, memberId: index + 1 }) as LogStateReport);
  const unknown = { row: undefined, repairCause: undefined, sourceId: undefined, hasLeader: false };
  const wait = explainWait({ ...unknown, memberId: 0, voters, probeReplies: disks, ...own });
  expect([wait.code, String(wait.text)]).toEqual([code, expect.stringContaining(text)]);
});
