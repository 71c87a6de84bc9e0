// SPDX-License-Identifier: Apache-2.0
/**
 * The scenario `permissions` must notice a missing defence. Each test takes one away, and searches the ordinary seeds.
 */
import { StorageReserve } from '@aeron/cluster/module/operating/storage-reserve';
import { CallerQuotas } from '@aeron/typed/machine/caller-quotas';
import { Validation } from '@aeron/typed/service/validation';
import { Guard } from '@aeron/typed/topics/service/guard';
import { OwnerUsage } from '@aeron/typed/topics/store/owner-usage';
import { Topics } from '@aeron/typed/topics/store/topics';
import { replace } from '../../support/replace-method.ts';
import { choosePermissionsPlan, PermissionsRun } from './permissions-run.ts';
import { type PermissionsPlan, RESERVE_LENGTH } from './permissions-script.ts';

const MAX_RUN_COUNT = 25;

jest.setTimeout(600_000);

afterEach(() => jest.restoreAllMocks());

/** @param suits saves the time of the seeds that can't hit the fault. */
async function expectFinding(invariant: string, suits: (plan: PermissionsPlan) => boolean): Promise<void> {
  let failures = '';
  for (let seed = 1, count = 0; count < MAX_RUN_COUNT && !failures.includes(`[${invariant}]`); seed++) {
    const plan = choosePermissionsPlan(seed);
    if (plan.nodes === 1 && plan.role === 'client' && suits(plan)) {
      count++;
      await new PermissionsRun(seed).run().catch((error) => {
        failures += `${error.message}\n`;
      });
    }
  }
  expect(failures).toContain(`[${invariant}]`);
}

const hasNoPermissions = ({ rights: permissions }: PermissionsPlan): boolean => permissions.length === 0;
const takes = ({ rights: permissions, attacks }: PermissionsPlan): boolean =>
  permissions.includes('consume') && attacks[0]?.isGreedy === true && attacks[0].steps.includes('aeron.take');
/** A key that can't create topics fails the long messages of the owner. */
const buries = (plan: PermissionsPlan): boolean =>
  takes(plan) && !plan.rights.includes('create') && plan.attacks[0]?.steps.includes('aeron.receive') === true;
const hoards = (plan: PermissionsPlan): boolean =>
  takes(plan) && plan.rights.includes('create') && plan.disk === 'large';

it('notices invalid requests that are not rejected', () => {
  replace(Validation.prototype, 'isInvalid', () => false);
  return expectFinding('invalid requests', hasNoPermissions);
});

it.each([
  ['aeron.consumers', 'served'],
  ['aeron.configure', 'changed'],
  ['aeron.grant', 'changed'],
])('notices that %s needs no permission', (call, invariant) => {
  replace(Guard.prototype, 'requirePermission', (require, name, subject) => name === call || require(name, subject));
  return expectFinding(invariant, hasNoPermissions);
});

// Few ordinary seeds publish this much, so the plan is written by hand.
it('notices messages without a quota', async () => {
  const steps = ['aeron.create', 'aeron.acquire', ...Array<'aeron.publish'>(60).fill('aeron.publish')] as const;
  const plan: PermissionsPlan = {
    nodes: 1,
    role: 'client',
    rights: ['create', 'publish', 'read', 'consume'],
    disk: 'small',
    hasRestart: false,
    attacks: [{ steps, roundCount: 40, topic: 'open-own', consumer: 'c#', mutations: [], isGreedy: true }],
  };
  expect((await new PermissionsRun(1, plan).run()).actions.has('LIMIT_REACHED')).toBe(true);
  replace(OwnerUsage.prototype, 'diskUsageOf', (usageOf, _publisher, rules) => usageOf(null, rules));
  await expect(new PermissionsRun(1, plan).run()).rejects.toThrow('[messages]');
});

function removeDeadLetterQuota(): void {
  replace(
    CallerQuotas.prototype,
    'isFull',
    (isFull, owner, limit) => limit !== RESERVE_LENGTH / 4 && isFull(owner, limit),
  );
}

it('notices dead letters without a quota', () => {
  removeDeadLetterQuota();
  return expectFinding('dead letters', (plan) => buries(plan) && plan.disk === 'large');
});

it('notices dead letters that neither a quota nor a low disk stops', () => {
  removeDeadLetterQuota();
  replace(StorageReserve.prototype, 'decide', () => undefined);
  return expectFinding('disk', (plan) => buries(plan) && plan.disk === 'full');
});

it('notices leased messages that count for the quota of another key', () => {
  replace(OwnerUsage.prototype, 'freeLengthOf', (may, { deliveries }) => may({ deliveries, owner: 'hostile' }));
  return expectFinding('worker', hoards);
});

it('notices retention that is planned again although it can delete nothing', () => {
  replace(Topics.prototype, 'expire', (expire, topic, nowMs) => {
    expire(topic, nowMs);
    topic.dueMs = topic.isRetentionBlocked ? nowMs + 100 : topic.dueMs;
  });
  return expectFinding('quiet', hoards);
});

it('notices consumers that still count after their removal', () => {
  replace(OwnerUsage.prototype, 'removeConsumer', () => undefined);
  return expectFinding('removal', takes);
});
