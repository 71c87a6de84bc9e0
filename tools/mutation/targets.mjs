// SPDX-License-Identifier: Apache-2.0
/** What is mutated, and which tests must notice that. */

const TYPED = 'packages/typed/src';
const SERVICES = 'packages/services/src';

/** With `only`, just the functions and methods with those names are mutated. */
export const TARGETS = [
  { path: `${TYPED}/machine/identity.ts` },
  { path: `${TYPED}/topics/service/admin-commands.ts`, only: ['aeron.grant', 'aeron.revoke', 'takeRights'] },
  { path: `${TYPED}/topics/service/built-in-commands.ts` },
  { path: `${TYPED}/topics/service/guard.ts` },
  { path: `${TYPED}/topics/store/deliveries.ts` },
  { path: `${TYPED}/topics/store/grants.ts` },
  { path: `${TYPED}/topics/store/retry-policy.ts` },
  {
    path: `${TYPED}/service/executor.ts`,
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
  { path: `${TYPED}/service/validation.ts` },
  { path: `${TYPED}/service/typed-service.ts`, only: ['decodeMessage'] },
  { path: `${SERVICES}/topics/topic.ts`, only: ['requireOwner'] },
  { path: `${SERVICES}/wire/fields.ts` },
  { path: 'packages/base/src/values/names.ts' },
];

/** Each row of this table is tried with each other right. */
export const TABLE_PATH = `${SERVICES}/wire/built-in-calls.ts`;

/** These may use `describe`, `it`, their `each`, and `expect`. The quickest come first. */
export const TEST_PATHS = [
  `${SERVICES}/wire/fields.test.ts`,
  `${TYPED}/machine/identity.test.ts`,
  `${TYPED}/topics/store/deliveries.test.ts`,
  `${TYPED}/service/rights.test.ts`,
  `${TYPED}/service/validation.test.ts`,
  `${TYPED}/service/sink-step.test.ts`,
  `${TYPED}/service/invalid-input.test.ts`,
  `${TYPED}/service/rights-matrix.test.ts`,
];
