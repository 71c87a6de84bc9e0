// SPDX-License-Identifier: Apache-2.0
/** Copies the events of the ledger to a file: `ledger-journal.js [file] [peers]`. */
import { connect } from '@aeron/cluster/typed';
import { keepJournal } from './ledger/journal.ts';
import { v2 } from './ledger/ledger.ts';

const [path = 'journal.jsonl', peers] = process.argv.slice(2);
await keepJournal(await connect(v2, { peers: peers?.split(',') }), path);
