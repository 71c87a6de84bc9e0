// SPDX-License-Identifier: Apache-2.0
/**
 * The checker must name each kind of fault. These tests falsify the history of a correct run; those of
 * sabotage.test.ts break the product.
 */
import { checkHistory, type FindingKind } from '../../../support/topics/checker.ts';
import type { Consumer, Handling, History, Loop, Publish, Remains, Seen } from '../../../support/topics/history.ts';
import { SHORT_PLAN } from './short-plan.ts';
import { TopicsRun } from './topics-run.ts';

const RUN_TIMEOUT_MS = 300_000;

let correct: History;

beforeAll(async () => {
  const run = new TopicsRun(1, { ...SHORT_PLAN, hasRestore: true });
  await run.run();
  correct = run.history as History;
}, RUN_TIMEOUT_MS);

const remainsOf = (history: History): Remains => history.remains['endless'] as Remains;
const callOf = (history: History, { call }: Seen): Publish => history.publishes[call] as Publish;
const consumerOf = ({ consumers }: History, name: string) => consumers.find((each) => each.name === name) as Consumer;
const longLoop = ({ loops }: History) => loops.findLast(({ messages }) => messages.length > 3) as Loop;

/** Two messages in the topic that fit each other, in their order. */
function pairOf(history: History, fits: (first: Publish, second: Publish) => boolean): [Seen, Seen] {
  const { messages } = remainsOf(history);
  const secondOf = (first: Seen) =>
    messages.find((each) => each.offset > first.offset && fits(callOf(history, first), callOf(history, each)));
  const first = messages.find(secondOf) as Seen;
  return [first, secondOf(first) as Seen];
}

/** The last two deliveries of a key, with different messages. */
function lastOfKey(history: History): [Handling, Handling] {
  const { handlings } = consumerOf(history, 'shared');
  const keyOf = ({ message }: Handling) => (callOf(history, message).delayMs ?? callOf(history, message).key) as string;
  const earlierOf = (later: Handling) =>
    handlings.findLast((each) => keyOf(each) === keyOf(later) && each.message.offset < later.message.offset);
  const second = handlings.findLast((each) => /^k/.test(keyOf(each)) && earlierOf(each) !== undefined) as Handling;
  return [earlierOf(second) as Handling, second];
}

/** The delivery of the healthy message that ends each run. */
function healthyOf(history: History): Handling {
  const { handlings } = consumerOf(history, 'shared');
  return handlings.findLast(({ message }) => callOf(history, message).key === 'healthy') as Handling;
}

function repeatHealthy(history: History, laterMs: number, redeliveryReason: string | undefined): void {
  const first = healthyOf(history);
  const began = { step: 1e9, timeMs: first.began.timeMs + laterMs };
  consumerOf(history, 'shared').handlings.push({ ...first, began, redeliveryReason });
}

const FORGERIES: readonly (readonly [string, FindingKind, RegExp, (history: History) => unknown])[] = [
  ['a confirmed message that is missing', 'lost', /topic lacks/, (history) => remainsOf(history).messages.splice(5, 1)],
  [
    'a backup without an earlier message',
    'lost',
    /backup lacks/,
    ({ restores: [restore] }) => Object.assign(restore ?? {}, { backupBegan: restore?.at }),
  ],
  [
    'a message at another offset than the confirmed one',
    'doubled',
    /two places/,
    (history) => Object.assign(history.publishes.at(-1) as Publish, { offset: 1e6 }),
  ],
  [
    'two messages with one id',
    'doubled',
    /one id/,
    (history) => pairOf(history, () => true).map((each) => Object.assign(callOf(history, each), { id: 'same' })),
  ],
  [
    'a rejected message in the topic',
    'not-applied',
    /is in the topic/,
    (history) => Object.assign(callOf(history, remainsOf(history).messages[0] as Seen), { outcome: 'not-applied' }),
  ],
  [
    'messages of one producer that change places',
    'reordered',
    /its producer/,
    (history) => {
      const calls = pairOf(
        history,
        (first, second) => history.publishes.indexOf(first) > history.publishes.indexOf(second),
      );
      return calls.map((each) => Object.assign(callOf(history, each), { program: 1000, delayMs: undefined }));
    },
  ],
  [
    'a changed value',
    'changed',
    /nobody/,
    (history) => Object.assign(longLoop(history).messages[1] as Seen, { checksum: 1 }),
  ],
  ['a gap in a loop', 'gap', /a reader/, (history) => longLoop(history).messages.splice(1, 1)],
  [
    'a repeat in a loop',
    'doubled',
    /a reader/,
    (history) => longLoop(history).messages.unshift(longLoop(history).messages[0] as Seen),
  ],
  [
    'a loop that begins elsewhere',
    'wrong start',
    /a reader/,
    (history) => Object.assign(longLoop(history), { from: { offset: 1e6 } }),
  ],
  ['a loop that stops', 'stalled', /reader/, ({ loops }) => loops.find(({ isOpen }) => isOpen)?.messages.pop()],
  [
    'a second effect',
    'doubled',
    /journal/,
    (history) =>
      consumerOf(history, 'journal').handlings.push(consumerOf(history, 'journal').handlings.at(-1) as Handling),
  ],
  [
    'a replaced instance that goes on',
    'two instances',
    /replaced/,
    (history) => Object.assign(consumerOf(history, 'journal').handlings.at(-1) as Handling, { epoch: 1 }),
  ],
  [
    'a message that no worker has done',
    'gap',
    /consumer=shared/,
    (history) => {
      const { handlings } = consumerOf(history, 'shared');
      const { call } = (handlings.find(({ done }) => done !== undefined) as Handling).message;
      return handlings.filter(({ message }) => message.call === call).map((each) => delete each.done);
    },
  ],
  [
    'two holders of one key',
    'two holders',
    /one key/,
    (history) => {
      // The delivery before it may be from before a reset or the restore, where the checker allows two holders.
      const [, last] = lastOfKey(history);
      delete last.released;
      last.wasBlocked = false;
      consumerOf(history, 'shared').handlings.push({ ...last, program: last.program + 1 });
    },
  ],
  [
    'a key that is handled out of order',
    'reordered',
    /a worker/,
    (history) =>
      consumerOf(history, 'shared').handlings.push({
        ...lastOfKey(history)[1],
        message: lastOfKey(history)[0].message,
        redeliveryReason: undefined,
      }),
  ],
  ['a healthy key that stalls', 'stalled', /key=healthy/, (history) => delete healthyOf(history).done],
  ['a repeat without a reason', 'false repeat', /its reason/, (history) => repeatHealthy(history, 1, undefined)],
  ['a repeat with a wrong reason', 'false repeat', /its reason/, (history) => repeatHealthy(history, 1, 'failed')],
  [
    'a failed message that comes again for the sake of order, while its lease must still have held',
    'false repeat',
    /its reason.*reason=order/,
    (history) => {
      const consumer = consumerOf(history, 'shared');
      const [first, second] = lastOfKey(history);
      const at = (step: number) => ({ step: 1e9 + step, timeMs: remainsOf(history).at.timeMs + history.deadlineMs });
      const { done: _, ...failed } = { ...second, program: first.program, began: at(1), failed: at(2) };
      consumer.rejections.length = 0;
      consumer.handlings.push({ ...first, began: at(0) }, failed, {
        ...second,
        began: at(3),
        redeliveryReason: 'order',
      });
    },
  ],
  [
    'finished work that comes again',
    'false repeat',
    /finished work/,
    (history) => {
      const { began, program } = healthyOf(history);
      const later = { step: 1e8, timeMs: began.timeMs + 1000 };
      history.publishes.push({
        ...(history.publishes.at(-1) as Publish),
        topic: '',
        program,
        began: later,
        ended: later,
      });
      repeatHealthy(history, 10_000, 'lost');
    },
  ],
  [
    'a delayed message that comes early',
    'early',
    /before its time/,
    (history) => Object.assign(callOf(history, healthyOf(history).message), { delayMs: 1e6 }),
  ],
  [
    'a dead letter that has not failed',
    'innocent',
    /of its own/,
    (history) => remainsOf(history).deadLetters.push(healthyOf(history).message),
  ],
  [
    'a second output',
    'doubled',
    /a stream processor/,
    (history) => remainsOf(history).outputs.push(...remainsOf(history).outputs),
  ],
  ['a missing output', 'lost', /a stream processor/, (history) => remainsOf(history).outputs.shift()],
  [
    'a gap that is announced without a cause',
    'false error',
    /MESSAGES_DELETED/,
    (history) =>
      history.errors.push({
        topic: 'endless',
        consumer: 'plain',
        code: 'MESSAGES_DELETED',
        text: '',
        at: remainsOf(history).at,
      }),
  ],
];

it.each(FORGERIES)('the checker names %s', (_, kind, text, forge) => {
  const history = structuredClone(correct);
  forge(history);
  expect(checkHistory(history)).toContainEqual({ kind, text: expect.stringMatching(text) });
});
