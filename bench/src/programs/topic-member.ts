// SPDX-License-Identifier: Apache-2.0
/** A member of a topic server with default settings. */
import { serve } from '@aeron/topics';
import { text } from './arguments.ts';
import { PEERS } from './topics/logs.ts';

const member = await serve({ self: text('self'), members: PEERS, directory: text('data') });
process.once('SIGTERM', member.close);
