// SPDX-License-Identifier: Apache-2.0
/** An application with default settings that uses a media driver, an archive and a cluster, all simulated. */
import { ArchiveClient, ArchiveDirectory, type RecordedPublication } from '@aeron/archive';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron, type Publication, type Subscription } from '@aeron/client';
import { ClusterClient } from '@aeron/cluster';
import type { Platform } from '@aeron/core/internal';
import { ScriptedMember } from '../../../packages/cluster/src/testing/scripted-peers.ts';
import { encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { openClient } from '../../../packages/typed/src/client/open-client.ts';
import { bankV1 } from '../typed/bank.ts';

export const IPC = 'aeron:ipc?term-length=64k';

export type CallFixture = Awaited<ReturnType<typeof openFixture>>;

export async function openFixture() {
  const fixture = await ArchiveFixture.open();
  const ports = fixture.platform();
  let busyNs = 0;
  const clock = { nanoTime: () => ports.clock.nanoTime() + busyNs, epochMs: () => ports.clock.epochMs() };
  const platform: Platform = { ...ports, clock };
  const errors: Error[] = [];
  const options = { aeronDirectoryName: AERON_DIRECTORY, platform, errorHandler: (error: Error) => errors.push(error) };
  const aeron = await fixture.settle(Aeron.connect(options));
  const shared = { aeron, errorHandler: options.errorHandler };
  const archive = await fixture.settle(ArchiveClient.connect(shared));
  const recorded: RecordedPublication = await fixture.settle(archive.addRecordedPublication(IPC, 1));
  const position = await fixture.settle(recorded.publication.offerAsync('recorded'));
  await fixture.settle(archive.awaitRecorded(recorded.recording.recordingId, position));

  const members: ScriptedMember[] = [];
  const connectCluster = async (): Promise<ClusterClient> => {
    const member = await ScriptedMember.open(fixture, members.length);
    members.push(member);
    const connecting = ClusterClient.connect({ ...shared, ingressEndpoints: `${member.memberId}=${member.endpoint}` });
    await member.respond((await member.awaitConnectRequest()).correlationId, 'OK');
    return await fixture.settle(connecting);
  };
  const cluster = await connectCluster();
  const typedCluster = await connectCluster();
  const plan = { nowMs: () => clock.nanoTime() / 1e6, timeoutMs: 1000, signal: undefined, batchLength: 1000 };
  const registering = openClient(bankV1.rules, { ...plan, open: async () => typedCluster });
  await fixture.until(() => members[1]?.texts.length === 1);
  await members[1]?.message(Buffer.from(encode([0, null, 1])));
  await fixture.until(() => members[1]?.texts.length === 2);
  await members[1]?.message(Buffer.from(encode([1, null, { featureLevel: 4 }])));
  const typed = (await fixture.settle(registering)) as unknown as Awaited<ReturnType<typeof openClient>> &
    Record<'transfer' | 'balance', (input: unknown) => Promise<unknown>>;

  let nextStreamId = 1000;
  return {
    archiveFixture: fixture,
    options,
    errors,
    aeron,
    archive,
    recordingId: recorded.recording.recordingId,
    openDirectory: () => ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform }),
    cluster,
    members,
    typed,
    /** Lets time pass for the application alone, as its computations do. */
    compute: (durationNs: number): void => {
      busyNs += durationNs;
    },
    newStreamId: (): number => nextStreamId++,
    /** Both ends of a new stream. */
    async stream(channel = IPC): Promise<{ publication: Publication; subscription: Subscription }> {
      const streamId = nextStreamId++;
      const subscription = await aeron.addSubscription(channel, streamId);
      const publication = await aeron.addPublication(channel, streamId);
      await Promise.all([publication.waitForSubscriber(), subscription.waitForImage()]);
      return { publication, subscription };
    },
  };
}
