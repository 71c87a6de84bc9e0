// SPDX-License-Identifier: Apache-2.0
// The public calls that start threads, sockets or shared memory. Each starts in `directory`, binds `port`, and does one
// piece of work. It returns the next piece of work, and a function that lets the process exit if there is one.
import { join } from 'node:path';

const properties = JSON.parse(process.env.START_PROPERTIES ?? '{}');

async function useDriver(aeronDirectoryName, port) {
  const { Aeron } = await import('@aeron/client');
  const aeron = await Aeron.connect({ aeronDirectoryName });
  const channel = `aeron:udp?endpoint=127.0.0.1:${port}`;
  const subscription = await aeron.addSubscription(channel, 1);
  const publication = await aeron.addPublication(channel, 1);
  const messages = subscription[Symbol.asyncIterator]();
  return () => Promise.all([publication.offerAsync('hello'), messages.next()]);
}

async function withDriver(launch, port) {
  const driver = await launch((await import('@aeron/driver')).MediaDriver);
  return { work: await useDriver(driver.aeronDirectoryName, port), unref: () => driver.unref() };
}

async function withArchive(method, driver, directory, port) {
  const { ArchiveClient, ArchivingMediaDriver } = await import('@aeron/archive');
  const archive = {
    archiveDirectoryName: join(directory, 'archive'),
    controlChannel: `aeron:udp?endpoint=127.0.0.1:${port}`,
  };
  const { aeronDirectoryName } = await ArchivingMediaDriver[method]({ driver, archive, properties });
  const client = await ArchiveClient.connect({ aeronDirectoryName });
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
  return { work: async () => client.awaitRecorded(recording.recordingId, await publication.offerAsync('hello')) };
}

async function withMember(directory, port, connectTo) {
  const typed = await import('@aeron/typed');
  const anything = { '~standard': { version: 1, vendor: 'none', validate: (value) => ({ value }) } };
  const service = typed.defineService({ version: 1, state: {} }).command('echo', anything, (_, value) => value);
  const self = `127.0.0.1:${port - 1}`; // a member uses the ports above its address
  const member = await typed.serve(service, { self, directory: directory, properties });
  const client = await connectTo(member, () => typed.connect(service, { members: [self], properties }));
  return { work: () => client.echo(1) };
}

const named = (directory) => ({ aeronDirectoryName: join(directory, 'driver'), dirDeleteOnShutdown: true });

export const STARTS = {
  'MediaDriver.launch': (directory, port) =>
    withDriver((type) => type.launch({ ...named(directory), threadingMode: 'DEDICATED', properties }), port),
  'MediaDriver.launchEmbedded': (_, port) => withDriver((type) => type.launchEmbedded({ properties }), port),
  'ArchivingMediaDriver.launch': (directory, port) => withArchive('launch', named(directory), directory, port),
  'ArchivingMediaDriver.launchEmbedded': (directory, port) => withArchive('launchEmbedded', {}, directory, port),
  serve: (directory, port) => withMember(directory, port, (member) => member.connect()),
  'serve and connect': (directory, port) => withMember(directory, port, (_, connect) => connect()),
};
