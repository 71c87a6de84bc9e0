// SPDX-License-Identifier: Apache-2.0
/**
 * The mutants that no test can or should kill, by file. `npm run mutation` prints `within`, `from` and `to` for each
 * survivor. Excuse one only if it behaves as the code does, or differs only in speed or in wording.
 */
export const EXCUSES = {
  'admin-commands.ts': [
    {
      within: 'takeRights',
      from: 'names?.filter',
      to: 'names.filter',
      reason: 'The type allows a list of nil, but no topic stores one.',
    },
  ],
  'fields.ts': [
    {
      within: 'isCount',
      from: "typeof value === 'number'",
      to: 'true',
      reason: 'Only numbers are safe integers. The check narrows the type for the compiler.',
    },
    {
      within: 'fieldProblemOf',
      from: 'kind?.accepts',
      to: 'kind.accepts',
      reason: 'Each name of the loop has a kind.',
    },
    { within: 'fieldProblemOf', from: 'kind?.doc', to: 'kind.doc', reason: 'Each name of the loop has a kind.' },
  ],
  'grants.ts': [
    { within: 'set', from: "topics.endsWith('*')", to: 'true', reason: 'It is only slower with further prefixes.' },
    { within: 'set', from: "'*'", to: '""', reason: 'It is only slower with further prefixes.' },
  ],
  'guard.ts': [
    { within: '#maySeeAnyEvent', from: "'*'", to: '""', reason: "A name without a permission falls back on '*'." },
    {
      within: 'requireRight',
      from: `\`a call about a topic names none: name=\${name}\``,
      to: '``',
      reason: 'This is the wording of an assertion that no row which compiles can reach.',
    },
    {
      within: '#areEventsGuarded',
      from: "permissions.has('*') || [...permissions.keys()].some((name) => events.has(name))",
      to: 'true',
      reason: 'It is only slower. Without such a permission, the filter passes all events.',
    },
    {
      within: 'filterOf',
      from: 'only === null && !this.#areEventsGuarded',
      to: 'false',
      reason: 'It is only slower. Under this condition, the filter passes all events.',
    },
    {
      within: 'filterOf',
      from: 'consumer !== null',
      to: 'true',
      reason: "No consumer has the name null, and a free name counts as the caller's own.",
    },
    {
      within: '#mayWithEvents',
      from: "'create'",
      to: '""',
      reason: 'Without a case, it returns undefined and refuses.',
    },
    {
      within: '#mayWithEvents',
      from: "'publish'",
      to: '""',
      reason: 'Without a case, it returns undefined and refuses.',
    },
    {
      within: 'nameOf',
      from: "topic.kind === 'deadLetters'",
      to: 'true',
      reason: 'The consumerName of any other topic is undefined.',
    },
  ],
  'identity.ts': [
    {
      within: 'identityOf',
      from: 'identity === undefined',
      to: 'true',
      reason: 'It is only slower without its cache.',
    },
  ],
  'validation.ts': [
    {
      within: '#refusalAtFullDisk',
      from: "verdict.kind === 'entitled'",
      to: 'true',
      reason: 'The row of any other verdict is undefined.',
    },
    {
      within: '#refusalAtFullDisk',
      from: "row?.right === 'consume'",
      to: "row?.right !== 'consume'",
      reason: 'It swaps two quotas that have the same limit.',
    },
  ],
};
