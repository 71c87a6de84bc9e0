// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/archive/operations and the unit tests of segments.
/** Segments that move from one recording to another, with clients and archives of both implementations. */
import { ChannelUri } from '@aeron/codecs';
import { eventually } from '../support/wait.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { type ArchiveUserKind, localAddress } from './support/archive-users.ts';
import type { ArchiveKind } from './support/archives.ts';
import {
  CHANNEL,
  FRAME_LENGTH,
  recordStream,
  SEGMENT_LENGTH,
  SEGMENT_OF_MESSAGES,
  TERM_LENGTH,
} from './support/recorded-stream.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;
const REPLAY_STREAM_ID = 2000;
/** Where the recordings are joined: segments move as whole files. */
const BOUNDARY = 2 * SEGMENT_LENGTH;
const COUNT_BEFORE = (BOUNDARY / TERM_LENGTH) * Math.floor(TERM_LENGTH / FRAME_LENGTH);

const SIDES: readonly [ArchiveKind, ArchiveUserKind][] = [
  ['java', 'node'],
  ['node', 'java'],
];

describe.each(SIDES)('an archive of kind %s with a client of kind %s', (archiveKind, clientKind) => {
  const setting = new ArchiveInteropFixture();
  afterEach(() => setting.close(), 60 * SECONDS);

  it('joins two recordings', async () => {
    const user = await setting.user(clientKind, localAddress(await setting.archive(archiveKind)));
    const tooLong = { ...SEGMENT_OF_MESSAGES, count: 3 * SEGMENT_OF_MESSAGES.count };
    const first = await recordStream(user, STREAM_ID, tooLong);
    await user.archive.truncateRecording(first.recordingId, BOUNDARY);

    const [descriptor] = await user.archive.listRecording(first.recordingId);
    const uri = ChannelUri.parse(CHANNEL);
    uri.initialPosition(BOUNDARY, descriptor?.initialTermId ?? 0, TERM_LENGTH);
    const added = { ...SEGMENT_OF_MESSAGES, first: COUNT_BEFORE };
    const second = await recordStream(user, STREAM_ID, added, uri.toString());

    await eventually('joined', async () => {
      // Rejected while the truncated segments are being deleted.
      const moved = await user.archive.migrateSegments(second.recordingId, first.recordingId).catch(() => undefined);
      return moved !== undefined;
    });
    expect(await user.archive.getStopPosition(first.recordingId)).toBe(second.position);
    await user.archive.replay('replay', first.recordingId, 'aeron:ipc', REPLAY_STREAM_ID);
    await user.client.consume('replay', { ...SEGMENT_OF_MESSAGES, count: COUNT_BEFORE + added.count });
  });
});
