// SPDX-License-Identifier: Apache-2.0
// Custom events of a program, shared by the program and their reader.
const { event, eventTable } = require('@aeron/agent');

const own = eventTable(
  { context: 'OWN', typeCode: 100, property: 'aeron.event.own.log' },
  { DONE: event(1, 'it is done', { text: 'text', count: 'i64' }) },
);
module.exports = { own, eventTables: [own] };
