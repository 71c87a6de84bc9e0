// SPDX-License-Identifier: Apache-2.0
/**
 * What an entry of the log needs to know from a topic's files, the leader reads and writes into a later entry: a note.
 * So each member, each replay and each restore has the same results, whatever its own disk can read. See ADR 262.
 */
import { encode } from '@aeron/services/internal';
import type { NoteSubject } from '../store/note-queue.ts';
import { OUTLINED_LENGTH, outlineRowsOf } from '../store/outline.ts';
import { reachedAgeLimitsOf } from '../store/retention.ts';
import type { SharedConsumer, Topic } from '../store/topic.ts';
import type { Cut } from '../store/topic-log.ts';
import type { Topics } from '../store/topics.ts';
import { originOf } from './read-messages.ts';
import {
  AHEAD_LENGTH,
  homeOf,
  isStored,
  type LetterPart,
  letterStartOf,
  SharedWork,
  supplyOf,
  type WorkNote,
  wantedCountOf,
} from './shared-work.ts';
import type { TopicDependencies } from './topic-host.ts';

const NOTE = 'note';
const MAX_NOTE_LENGTH = 64 * 1024;
/** Upper bounds for the fields of a note and of a part of a letter, besides their bytes. */
const NOTE_FIELDS_LENGTH = 1500;
const LETTER_FIELDS_LENGTH = 128;
const MAX_LETTER_COUNT = 32;

interface Findings extends Partial<WorkNote> {
  readonly retention?: { readonly topicId: number; readonly cut: Cut | null };
}

/** The findings are null in the copy of a follower. That copy reaches the log if its member becomes the leader. */
type Note = readonly [type: typeof NOTE, subject: NoteSubject, findings: Findings | null];

/** @param message one that a service has sent to the log. No client can send such a message. */
export function isNote(message: unknown): message is Note {
  return Array.isArray(message) && message[0] === NOTE;
}

/** Call it at the end of each entry that has made notes due. */
export function offerNotes({ cluster, executor, state: { topics } }: TopicDependencies): void {
  for (const subject of topics.notes.due.splice(0)) {
    let findings: Findings | null = null;
    cluster.asQuery(() => {
      const room = Math.min(MAX_NOTE_LENGTH, cluster.maxOfferLength) - NOTE_FIELDS_LENGTH;
      findings = findingsAbout(topics, subject, executor.moment.nowMs, room);
    });
    cluster.offerOwn(encode([NOTE, subject, findings] satisfies Note));
  }
}

export function onNote({ executor: { moment, rules }, state }: TopicDependencies, [, subject, findings]: Note): void {
  const { topics } = state;
  const { topic, consumer } = find(topics, subject);
  const { retention, outline = null, letters = [] } = findings ?? {};
  if (consumer !== undefined) {
    const work = new SharedWork({ state, moment, rules }, consumer);
    const needsNote = work.onNote({ outline, letters });
    // A long letter keeps the turn, so that few consumers hold parts of one.
    topics.notes.onNote(subject, consumer.letterParts.length > 0 && consumer.owner === subject.owner);
    if (needsNote) {
      topics.notes.ask({ ...subject, owner: consumer.owner });
    }
    return;
  }
  topics.notes.onNote(subject, findings === null);
  if (retention !== undefined && topic?.log.scalars.topicId === retention.topicId) {
    topics.cut(topic, retention.cut, moment.nowMs);
  }
}

function find({ all }: Topics, subject: NoteSubject) {
  const topic = all.get(subject.topic);
  const consumer = subject.consumer === null ? undefined : topic?.consumers.get(subject.consumer);
  return { topic, consumer: consumer?.kind === 'shared' ? consumer : undefined };
}

function findingsAbout(topics: Topics, subject: NoteSubject, nowMs: number, room: number): Findings {
  const { topic, consumer } = find(topics, subject);
  if (consumer !== undefined) {
    const outline = readOutline(topics, consumer, consumer.deliveries.dying.size > 0 ? room / 4 : room);
    return { outline, letters: readLetters(topics, consumer, room - (outline?.rows.length ?? 0)) };
  }
  return topic === undefined || subject.consumer !== null
    ? {}
    : { retention: { topicId: topic.log.scalars.topicId, cut: findCut(topics, topic, nowMs) } };
}

function findCut(topics: Topics, topic: Topic, nowMs: number): Cut | null {
  const reader = topics.readerOf(topic);
  const cuts = reachedAgeLimitsOf(topic, nowMs).flatMap((each) => reader.cutBefore(each.timeMs, each.keptOffset) ?? []);
  return cuts.sort((a, b) => b.firstOffset - a.firstOffset)[0] ?? null;
}

/** It ends before a message that is damaged. */
function readOutline(topics: Topics, consumer: SharedConsumer, room: number): WorkNote['outline'] {
  const { topic, outline } = supplyOf(consumer);
  const count = Math.min(wantedCountOf(topics, consumer), Math.floor(room / OUTLINED_LENGTH));
  const endOffset = outline.nextOffset + count;
  const reader = topics.readerOf(topic);
  const parts: Buffer[] = [];
  for (let offset = outline.nextOffset, length = 0; offset < endOffset && length < AHEAD_LENGTH; ) {
    const batch = isStored(topic, offset) ? reader.batchAt(offset) : undefined;
    if (batch === undefined) {
      break;
    }
    const records = batch.records.subarray(batch.startOf(offset));
    parts.push(outlineRowsOf(records, Math.min(endOffset, batch.nextOffset) - offset));
    length += records.length;
    offset = batch.nextOffset;
  }
  return count === 0
    ? null
    : { topicId: topic.log.scalars.topicId, offset: outline.nextOffset, rows: Buffer.concat(parts) };
}

function readLetters(topics: Topics, consumer: SharedConsumer, maxLength: number): LetterPart[] {
  const parts: LetterPart[] = [];
  let room = maxLength;
  for (const delivery of consumer.deliveries.dying) {
    const isFirst = parts.length === 0;
    room -= LETTER_FIELDS_LENGTH;
    if (parts.length === MAX_LETTER_COUNT || (!isFirst && delivery.length > room)) {
      break;
    }
    const { offset } = delivery;
    const home = homeOf(consumer, delivery);
    const start = isFirst ? letterStartOf(consumer) : 0;
    const batch = isStored(home, offset) ? topics.readerOf(home).batchAt(offset) : undefined;
    const origin = batch && originOf(batch, delivery);
    const found = origin && {
      originOffset: origin.offset,
      timeMs: origin.timeMs,
      bytes: origin.record.subarray(start, start + room),
    };
    parts.push({ topicId: home.log.scalars.topicId, offset, start, found: found ?? null });
    room -= found?.bytes.length ?? 0;
  }
  return parts;
}
