// SPDX-License-Identifier: Apache-2.0
/** Module of the worker thread in which `serve` runs driver, archive and consensus module. */
import { nodeThreadContext, serveServerThread } from '@aeron/core/internal';
import { runNodeThread } from '../launcher/node-thread.ts';

void serveServerThread(nodeThreadContext(), runNodeThread);
