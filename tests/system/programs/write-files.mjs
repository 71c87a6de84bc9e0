// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a member in the given directory until it has applied a command, and leaves its files there. Settings come from
 * the environment.
 */
import { defineService, serve } from '@aeron/typed';

const [directory, self] = process.argv.slice(2);
process.umask(0o022);
const anything = { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) } };
const service = defineService({ version: 1, state: {} }).command('echo', anything, (_, input) => input);
const member = await serve(service, {
  self,
  directory: `${directory}/data`,
  properties: {
    'aeron.dir': `${directory}/driver`,
    'aeron.dir.delete.on.start': 'true',
    'aeron.archive.segment.file.length': '1m',
    'aeron.cluster.log.channel': 'aeron:udp?term-length=1m',
    'aeron.term.buffer.length': '64k',
    'aeron.ipc.term.buffer.length': '64k',
  },
});
await (await member.connect()).echo('secret');
process.kill(process.pid, 'SIGKILL');
