// SPDX-License-Identifier: Apache-2.0
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import { memoryFiles } from './fixtures/memory-files.ts';
import {
  checkAge,
  deleteByAge,
  deleteBySize,
  isTopicFull,
  mayTrim,
  nextExpiryOf,
  retainedOffsetOf,
} from './retention.ts';
import { DEFAULT_SETTINGS, type Topic } from './topic.ts';
import { TopicLog, type Trim } from './topic-log.ts';

const RECORD = encodeRecord({ key: undefined, id: undefined, headers: {}, value: Buffer.of(1), isPacked: false });
const AGE_MS = 1600;
const BY_AGE = { maxAgeMs: AGE_MS };
const DAY_MS = 86_400_000;
/** Message `offset` was stored at this time. The segments start at the offsets 0, 4 and 8. */
const timeMsOf = (offset: number): number => DAY_MS * (1 + Math.floor(offset / 4)) + (offset % 4);
/** The first time at which that message is too old. */
const expiryMsOf = (offset: number): number => timeMsOf(offset) + AGE_MS + 1;

type Settings = Partial<Topic['settings']>;

/** A topic with twelve messages in three segments, and with consumers at these offsets. */
function topicWith(settings: Settings, consumerOffsets: readonly number[] = [], fields: object = {}): Topic {
  const log = new TopicLog(memoryFiles(new Map()), TopicLog.emptyScalars(1, 7));
  for (let offset = 0; offset < 12; offset++) {
    log.append(RECORD, 1, { nowMs: timeMsOf(offset), logPosition: offset }, { maxAgeMs: DAY_MS, maxBytes: null });
  }
  const consumers = new Map(consumerOffsets.map((offset) => [`at ${offset}`, { kind: 'exclusive', offset }]));
  const allSettings = { ...DEFAULT_SETTINGS, maxAgeMs: null, maxBytes: null, keepUnread: false, ...settings };
  return {
    kind: 'messages',
    log,
    settings: allSettings,
    consumers,
    isRetentionBlocked: false,
    ...fields,
  } as unknown as Topic;
}

function deadLettersWith(settings: Settings, rootSettings: Settings, doneOffset: number, redriveOffset: number) {
  return topicWith(settings, [], { kind: 'deadLetters', root: topicWith(rootSettings), doneOffset, redriveOffset });
}

const cutAt = (firstOffset: number): Trim => ({
  firstOffset,
  firstFingerprint: 0,
  firstTimeMs: timeMsOf(firstOffset),
  deletedTimeMs: timeMsOf(firstOffset - 1),
});

it.each([
  ['consumers without keepUnread', topicWith({}, [3]), Number.POSITIVE_INFINITY],
  ['the slowest consumer with keepUnread', topicWith({ keepUnread: true }, [7, 3, 5]), 3],
  ['keepUnread without consumers', topicWith({ keepUnread: true }), Number.POSITIVE_INFINITY],
  ['dead letters that nobody waits for', deadLettersWith({}, {}, 2, 2), Number.POSITIVE_INFINITY],
  ['dead letters that were sent back', deadLettersWith({}, {}, 2, 3), 2],
  ['dead letters with keepUnread', deadLettersWith({ keepUnread: true }, {}, 2, 2), 2],
])('knows the offset that is kept for %s', (_, topic, offset) => {
  expect(retainedOffsetOf(topic)).toBe(offset);
});

describe('retention by size', () => {
  const { length } = topicWith({}).log;

  it.each([
    ['no limit', {}, [], 0, false],
    ['a limit that is just reached', { maxBytes: length, keepUnread: true }, [0], 0, false],
    ['a limit that is exceeded', { maxBytes: length - 1 }, [0], 4, false],
    ['a limit below one segment', { maxBytes: 1 }, [], 8, false],
    ['a consumer in the oldest segment', { maxBytes: 1, keepUnread: true }, [3], 0, true],
    ['a consumer at the start of the second segment', { maxBytes: 1, keepUnread: true }, [4], 4, true],
  ])('with %s', (_, settings, consumerOffsets, firstOffset, isFull) => {
    const topic = topicWith(settings, consumerOffsets);
    deleteBySize(topic);
    expect([topic.log.firstOffset, isTopicFull(topic)]).toEqual([firstOffset, isFull]);
  });
});

describe('retention by age', () => {
  const unread = { ...BY_AGE, keepUnread: true };

  it.each([
    ['nothing without a limit', () => topicWith({}), expiryMsOf(11), 0],
    ['no segment with a message of exactly that age', () => topicWith(BY_AGE), expiryMsOf(3) - 1, 0],
    ['a segment when its last message is older', () => topicWith(BY_AGE), expiryMsOf(3), 4],
    ['all segments', () => topicWith(BY_AGE, [0]), expiryMsOf(11), 12],
    ['no segment that a consumer needs', () => topicWith(unread, [7]), expiryMsOf(11), 4],
    ['dead letters at the age of their topic', () => deadLettersWith({}, BY_AGE, 0, 9), expiryMsOf(7), 8],
    ['no dead letters before that age', () => deadLettersWith({}, BY_AGE, 0, 9), expiryMsOf(7) - 1, 4],
    ['no dead letters of a topic with keepUnread', () => deadLettersWith({}, unread, 0, 0), expiryMsOf(11), 0],
  ])('deletes %s', (_, newTopic, nowMs, firstOffset) => {
    const topic = newTopic();
    deleteByAge(topic, nowMs);
    expect(topic.log.firstOffset).toBe(firstOffset);
  });

  it.each([
    ['a young message', topicWith(unread, [0]), expiryMsOf(0) - 1, false, false],
    ['an old message that was read', topicWith(unread, [1]), expiryMsOf(0), true, false],
    ['an old message that is unread', topicWith(unread, [0]), expiryMsOf(0), false, true],
    [
      'an unread dead letter beyond the age of its topic',
      deadLettersWith(unread, BY_AGE, 0, 0),
      expiryMsOf(0),
      true,
      true,
    ],
  ])('checks %s', (_, topic, nowMs, mayGo, isRetentionBlocked) => {
    expect([checkAge(topic, nowMs), topic.isRetentionBlocked]).toEqual([mayGo, isRetentionBlocked]);
  });

  it('has nothing to do for an empty topic', () => {
    const topic = topicWith(BY_AGE);
    topic.log.deleteBefore(12);
    expect([checkAge(topic, expiryMsOf(11)), nextExpiryOf(topic, 0)]).toEqual([false, null]);
  });

  it.each([
    ['of old messages', topicWith(BY_AGE), 2, expiryMsOf(1), true],
    ['of a message that is not old enough', topicWith(BY_AGE), 2, expiryMsOf(1) - 1, false],
    ['after the limit was removed', topicWith({}), 2, expiryMsOf(1), false],
    ['up to a consumer', topicWith(unread, [2]), 2, expiryMsOf(1), true],
    ['of a message that a consumer needs again', topicWith(unread, [1]), 2, expiryMsOf(1), false],
    ['that deletes nothing', topicWith(BY_AGE), 0, expiryMsOf(1), false],
    ['of a whole segment', topicWith(BY_AGE), 4, expiryMsOf(11), false],
    ['that only the inherited age allows', deadLettersWith(unread, BY_AGE, 0, 0), 2, expiryMsOf(1), true],
  ])('evaluates a trim %s', (_, topic, firstOffset, nowMs, isAllowed) => {
    expect(mayTrim(topic, cutAt(firstOffset), nowMs)).toBe(isAllowed);
  });

  it.each([
    ['never without a limit', topicWith({}), 0, null],
    ['a little after the oldest message expires', topicWith(BY_AGE), 0, timeMsOf(0) + AGE_MS + 100],
    ['soon if that message has expired', topicWith(BY_AGE), 9 * DAY_MS, 9 * DAY_MS + 100],
    ['never while a consumer holds it back', topicWith(unread, [0], { isRetentionBlocked: true }), 0, null],
  ])('is due %s', (_, topic, nowMs, dueMs) => {
    expect(nextExpiryOf(topic, nowMs)).toBe(dueMs);
  });
});
