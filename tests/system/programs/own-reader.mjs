// SPDX-License-Identifier: Apache-2.0
// A custom event reader. It writes names and lines into the file that the environment names.
import { appendFileSync } from 'node:fs';

export function createEventWriter({ config, format }) {
  const write = (text) => appendFileSync(process.env.OWN_READER_FILE, `${text}\n`);
  write(`reader=${config.eventLogReader}`);
  return { onEvent: (event) => write(`${event.name} ${format.line(event)}`), close: () => write('closed') };
}
