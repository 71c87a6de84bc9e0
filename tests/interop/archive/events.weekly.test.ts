// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by the unit tests of the archive.
/** What an archive publishes about its recordings, received by a client of the other implementation. */
import { eventually } from '../support/wait.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { type ArchiveUserKind, localAddress } from './support/archive-users.ts';
import type { ArchiveKind } from './support/archives.ts';
import { recordStream, SEGMENT_OF_MESSAGES } from './support/recorded-stream.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;
const EVENTS_CHANNEL = 'aeron:ipc?alias=events';
const EVENTS_STREAM_ID = 30;
const SETTINGS = {
  'aeron.archive.recording.events.enabled': 'true',
  'aeron.archive.recording.events.channel': EVENTS_CHANNEL,
  'aeron.archive.recording.events.stream.id': `${EVENTS_STREAM_ID}`,
};

const SIDES: readonly [ArchiveKind, ArchiveUserKind][] = [
  ['java', 'node'],
  ['node', 'java'],
];

const setting = new ArchiveInteropFixture();
afterEach(() => setting.close(), 60 * SECONDS);

it.each(SIDES)('an archive of kind %s notifies a client of kind %s of a recording', async (archiveKind, clientKind) => {
  const user = await setting.user(clientKind, localAddress(await setting.archive(archiveKind, { settings: SETTINGS })));
  await user.client.addSubscription('events', EVENTS_CHANNEL, EVENTS_STREAM_ID);
  await user.client.awaitImages('events', 1);
  const { recordingId, sessionId, position } = await recordStream(user, STREAM_ID, SEGMENT_OF_MESSAGES);
  const events: string[] = [];
  await eventually('all events', async () => {
    events.push(...(await user.archive.recordingEvents('events')));
    return events.at(-1)?.startsWith('stop') === true;
  });
  expect(events[0]).toMatch(new RegExp(`^start ${recordingId} 0 ${sessionId} ${STREAM_ID} aeron:ipc.* aeron:ipc$`));
  expect(events).toContain(`progress ${recordingId} 0 ${position}`);
  expect(events.at(-1)).toBe(`stop ${recordingId} 0 ${position}`);
});
