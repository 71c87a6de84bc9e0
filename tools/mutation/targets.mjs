// SPDX-License-Identifier: Apache-2.0
/** What is mutated, and which tests must notice that. */

const CLUSTER = 'packages/cluster/src';
const SERVICES = 'packages/services/src';

/** With `only`, just the functions and methods with those names are mutated. */
export const TARGETS = [
  { path: `${CLUSTER}/machine/identity.ts` },
  { path: `${CLUSTER}/topics/service/admin-commands.ts`, only: ['aeron.grant', 'aeron.revoke', 'takeRights'] },
  { path: `${CLUSTER}/topics/service/built-in-commands.ts` },
  { path: `${CLUSTER}/topics/service/guard.ts` },
  { path: `${CLUSTER}/topics/store/deliveries.ts` },
  { path: `${CLUSTER}/topics/store/grants.ts` },
  { path: `${CLUSTER}/topics/store/retry-policy.ts` },
  {
    path: `${CLUSTER}/typed/service/executor.ts`,
    only: [
      'check',
      'checkCaller',
      '#runCheck',
      'runBuiltIn',
      'allows',
      '#ask',
      '#requirePermission',
      '#call',
      '#permittedInput',
    ],
  },
  { path: `${CLUSTER}/typed/service/screening.ts` },
  { path: `${CLUSTER}/typed/service/typed-service.ts`, only: ['decodeMessage'] },
  { path: `${SERVICES}/topics/topic.ts`, only: ['requireOwner'] },
  { path: `${SERVICES}/wire/fields.ts` },
];

/** Each row of this table is tried with each other right. */
export const TABLE_PATH = `${SERVICES}/wire/built-in-calls.ts`;

/** These may use `describe`, `it`, their `each`, and `expect`. The quickest come first. */
export const TEST_PATHS = [
  `${SERVICES}/wire/fields.test.ts`,
  `${CLUSTER}/machine/identity.test.ts`,
  `${CLUSTER}/topics/store/deliveries.test.ts`,
  `${CLUSTER}/typed/service/rights.test.ts`,
  `${CLUSTER}/typed/service/screening.test.ts`,
  `${CLUSTER}/typed/service/feeding.test.ts`,
  `${CLUSTER}/typed/service/invalid-input.test.ts`,
  `${CLUSTER}/typed/service/rights-matrix.test.ts`,
];
