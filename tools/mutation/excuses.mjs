// SPDX-License-Identifier: Apache-2.0
/**
 * The mutants that no test can or should kill, by file. `npm run mutation` prints `within`, `from` and `to` for each
 * survivor. Excuse one only if it behaves as the code does, or differs only in speed or in wording.
 */

const NO_ROW = 'At the index NONE, a typed array ignores a write and reads undefined, which has the same result.';
const IS_OUT = 'It is only slower. takeOut does nothing to a row in the state BEHIND.';
const IS_DYING = 'Each row in the state DYING has an entry.';
const IS_COMMAND = 'Only a command is entitled without a row. The check narrows the type for the compiler.';

export const EXCUSES = {
  'admin-commands.ts': [
    {
      within: 'takeRights',
      from: 'names?.filter',
      to: 'names.filter',
      reason: 'The type allows a list of nil, but no topic stores one.',
    },
  ],
  'deliveries.ts': [
    { within: 'end', from: 'row !== NONE', to: 'true', reason: NO_ROW },
    { within: 'isOpen', from: 'row !== NONE', to: 'true', reason: NO_ROW },
    { within: 'giveBack', from: 'row !== NONE', to: 'true', reason: NO_ROW },
    { within: '#isHeld', from: 'row !== NONE', to: 'true', reason: NO_ROW },
    { within: '#lastDeliveredBy', from: 'row !== NONE', to: 'true', reason: NO_ROW },
    { within: 'done', from: 'row === NONE', to: 'false', reason: NO_ROW },
    { within: '#onFailed', from: 'row === NONE', to: 'false', reason: NO_ROW },
    { within: 'done', from: 'next[row] !== NONE', to: 'true', reason: NO_ROW },
    { within: 'hold', from: 'state[row] !== BEHIND', to: 'true', reason: IS_OUT },
    { within: 'end', from: 'state[row] !== BEHIND', to: 'true', reason: IS_OUT },
    { within: 'takeOut', from: "''", to: '"Stryker was here!"', reason: IS_DYING },
    {
      within: 'takeOut',
      from: 'this.dying.get(id[row])?.error',
      to: 'this.dying.get(id[row]).error',
      reason: IS_DYING,
    },
    {
      within: 'takeOut',
      from: "'a message is held without a lease'",
      to: '""',
      reason: 'This is the wording of an assertion.',
    },
    {
      within: 'put',
      from: 'this.table.queueOf(row)?.push',
      to: 'this.table.queueOf(row).push',
      reason: 'Each of the three states has a queue.',
    },
    { within: 'end', from: 'error[row] !== 0', to: 'true', reason: 'It is only slower. The number 0 has no text.' },
    {
      within: 'giveBack',
      from: 'mark[row] < 0',
      to: 'mark[row] <= 0',
      reason: 'The mark is the number of a lease or its negation, and no lease has the number 0.',
    },
    { within: '#allDone', from: 'at < ids.length', to: 'at <= ids.length', reason: 'No row has the id undefined.' },
    {
      within: '#extend',
      from: 'lease === undefined',
      to: 'false',
      reason: 'A lease that holds a message exists. The check narrows the type for the compiler.',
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
      within: 'filterOf',
      from: 'only === null && !this.#areEventsGuarded()',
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
    { within: '#needsSpace', from: 'request?.type === COMMAND', to: 'true', reason: IS_COMMAND },
    { within: '#needsSpace', from: 'request?.type', to: 'request.type', reason: IS_COMMAND },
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
