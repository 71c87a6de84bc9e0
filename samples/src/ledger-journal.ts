// SPDX-License-Identifier: Apache-2.0
/** Copies the events of the ledger to a file. */
import { connect } from '@aeron/typed';
import { program } from 'commander';
import { keepJournal } from './ledger/journal.ts';
import { v2 } from './ledger/ledger.ts';

const [path = 'journal.jsonl', members] = program.arguments('[file] [members]').parse().args;
await keepJournal(await connect(v2, { members: members?.split(',') }), path);
