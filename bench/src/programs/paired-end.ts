// SPDX-License-Identifier: Apache-2.0
/** The writer or the reader of a one-way stream of `--paired`. The reader responds when it has the whole slice. */
import type { System } from '../paired/workloads.ts';
import { text } from './arguments.ts';
import { LINKS } from './paired/links.ts';
import { sendSlice, sliceReader } from './paired/messages.ts';
import { type RunSlice, serveSlices } from './paired/requests.ts';

const link = LINKS[text('system') as System];

await serveSlices(text('role') === 'writer' ? startWriter : startReader);
process.exit(0);

async function startWriter(): Promise<RunSlice<object>> {
  const send = await link.write();
  return (slice) => sendSlice(send, slice);
}

async function startReader(): Promise<RunSlice<object>> {
  let onLast: (result: object) => void;
  const nextEnd = (): Promise<object> =>
    new Promise((resolve) => {
      onLast = resolve;
    });
  // The messages of a slice may arrive before its request.
  let ended = nextEnd();
  await link.read(sliceReader(() => onLast({})));
  return async () => {
    await ended;
    ended = nextEnd();
    return {};
  };
}
