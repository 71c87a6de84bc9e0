// SPDX-License-Identifier: Apache-2.0
import { ArchiveRequest } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';
import { emulateForLegacyArchive } from './legacy-archives.ts';

it.each([
  ['is active', [64], [], 64],
  ['has stopped', [], [96], 96],
  ['is extended between two requests', [-1, 128], [], 128],
  ['has neither position', [], [], -1],
])('an older archive gives the highest position of a recording that %s', (_, active, stopped, expected) => {
  const respond: ArchiveSession['request'] = (name, _fields, options) => {
    const requested = new ArchiveRequest(name, 2, options?.onDone);
    requested.succeed(BigInt((name === 'StopPositionRequest' ? stopped : active).shift() ?? -1));
    return requested;
  };
  const request = new ArchiveRequest('MaxRecordedPositionRequest', 1);
  emulateForLegacyArchive({ request: respond } as ArchiveSession, request, { recordingId: 0 }, undefined);
  expect(request.relevantId).toBe(expected);
});
