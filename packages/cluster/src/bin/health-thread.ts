// SPDX-License-Identifier: Apache-2.0
/** The entry point of the worker thread that serves a node's health probes. */
import { runHealthThread } from '@aeron/driver/internal-health';
import { memberHealthTarget } from '../launcher/node-health.ts';

void runHealthThread(memberHealthTarget);
