#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The aeron-view command: serves the monitoring web page until the process is stopped. */
import { once } from 'node:events';
import { runProgram } from '@aeron/core/internal-program';
import { AeronView } from '../http/aeron-view.ts';
import { viewSettings } from '../http/view-settings.ts';

void runProgram({
  name: 'aeron-view',
  description:
    'Shows a live view of the drivers, archives and clusters on this machine in the browser. It is read-only.',
  examples: [
    'aeron-view                        everything that runs on this machine',
    'aeron-view /dev/shm/aeron-prices  one driver',
    'aeron-view --connect london=URL   add a remote aeron-view, reached through an SSH tunnel',
  ],
  arguments: [
    { usage: '[directories...]', doc: 'show only the drivers, archives and clusters in or below these directories' },
  ],
  settings: viewSettings,
  options: { port: '-p, --port <port>', connect: '-c, --connect <views>' },
  listsProperties: true,
  isServer: true,
  async run({ resolve, arguments: directories, signal, print, logger }) {
    const view = await AeronView.launch({ ...resolve(), directories, logger });
    print(`Open ${view.url}`, { url: view.url });
    if (!signal.aborted) {
      await once(signal, 'abort');
    }
    await view.close();
    return undefined;
  },
});
