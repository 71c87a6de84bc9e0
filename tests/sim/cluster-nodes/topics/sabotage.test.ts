// SPDX-License-Identifier: Apache-2.0
/**
 * A random run must notice a product that breaks a guarantee of topics. Each test breaks one, and searches a few seeds.
 */

import { NO_KEY } from '@aeron/service-protocol/wire/records';
import type { ReadResult } from '@aeron/service-protocol/wire/topic-values';
import type { LeasedMessage } from '@aeron/service-protocol/wire/work-values';
import { Calls } from '@aeron/thin-client/session/calls';
import { Producer } from '@aeron/thin-client/topics/producer';
import { TopicLink } from '@aeron/thin-client/topics/topic-link';
import { DelayedMessages } from '@aeron/typed/topics/store/delayed-messages';
import { Deliveries } from '@aeron/typed/topics/store/deliveries';
import { Topics } from '@aeron/typed/topics/store/topics';
import { replace } from '../../../support/replace-method.ts';
import { SHORT_PLAN } from './short-plan.ts';
import { TopicsRun } from './topics-run.ts';

const MAX_SEED = 5;

jest.setTimeout(600_000);

afterEach(() => jest.restoreAllMocks());

async function expectFinding(finding: RegExp): Promise<void> {
  let failures = '';
  for (let seed = 1; seed <= MAX_SEED && !finding.test(failures); seed++) {
    await new TopicsRun(seed, SHORT_PLAN).run().catch((error) => {
      failures += `${error.message}\n`;
    });
  }
  expect(failures).toMatch(finding);
}

it('notices a service that acknowledges a batch and does not store it', () => {
  replace(Topics.prototype, 'append', (append, topic, records, count, moment) => {
    return count === 3 || append(topic, records, count, moment);
  });
  return expectFinding(/^lost: /m);
});

it('notices a producer that sends a batch twice', () => {
  replace(Calls.prototype, 'command', (command, name, ...args) => {
    const result = command(name, ...args);
    if (name === 'aeron.publish') {
      command(name, ...args).catch(() => undefined);
    }
    return result;
  });
  return expectFinding(/^doubled: one message has two places/m);
});

it('notices a producer that lets a message overtake another one', () => {
  let count = 0;
  replace(Producer.prototype, 'publish', (publish, ...args) =>
    ++count % 10 === 0 ? Promise.resolve().then(() => publish(...args)) : publish(...args),
  );
  return expectFinding(/^reordered: .* of its producer/m);
});

it('notices a stored message whose call is reported as not applied', () => {
  replace(Calls.prototype, 'command', async (command, name, input, ...args) => {
    const result = await command(name, input, ...args);
    const isHit = name === 'aeron.publish' && result[0] % 7 === 0;
    return isHit ? Promise.reject(Object.assign(new Error('rejected'), { outcome: 'not-applied' })) : result;
  });
  return expectFinding(/^not-applied: /m);
});

it('notices a read that omits a batch', () => {
  replace(TopicLink.prototype, 'query', async (query, name, input, ...args) => {
    const result: ReadResult = await query(name, input, ...args);
    return name === 'aeron.read' && result.batches.length > 2
      ? { ...result, batches: result.batches.toSpliced(1, 1) }
      : result;
  });
  return expectFinding(/^gap: .* has not got the next message/m);
});

it('notices retention that is not asked for', () => {
  replace(
    Topics.prototype,
    'onProgress',
    (_, { log }) => log.nextOffset > 100 && log.trim({ ...log.scalars, firstOffset: Math.max(50, log.firstOffset) }),
  );
  return expectFinding(/^lost: the topic lacks/m);
});

it('notices shared work that gives one key to two workers', () => {
  replace(Deliveries.prototype, 'add', (add, offset, _, ...rest) => add(offset, NO_KEY, ...rest));
  return expectFinding(/^two holders: /m);
});

it('notices a failed message that is dropped', () => {
  replace(Deliveries.prototype, 'settle', (settle, report, rules) =>
    settle(
      {
        ...report,
        done: [...report.done, ...report.failed.map(({ lease, id }: LeasedMessage) => ({ lease, ids: [id] }))],
        failed: [],
      },
      rules,
    ),
  );
  return expectFinding(/^gap: .*consumer=shared/m);
});

it('notices a delay that is ignored', () => {
  replace(DelayedMessages.prototype, 'add', (add, message) => add({ ...message, dueMs: 0 }));
  return expectFinding(/^early: /m);
});

it('notices a delayed message that is dropped', () => {
  replace(DelayedMessages.prototype, 'add', () => undefined);
  return expectFinding(/^lost: a delayed/m);
});

it('notices a redelivery without a reason', () => {
  replace(Deliveries.prototype, 'reasonOf', () => undefined);
  return expectFinding(/^false repeat: /m);
});

it('notices the name of a consumer that is not freed after a crash', () => {
  replace(Topics.prototype, 'onSessionClose', () => []);
  return expectFinding(/^stalled: /m);
});
