// SPDX-License-Identifier: Apache-2.0

import { Aeron } from '@aeron/client';
import { type LimitName, limitLabel } from '@aeron/codecs/internal';
import { ControlResponseCode, SourceLocation } from '@aeron/codecs/internal-archive';
import { wokenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { AERON_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { recordStream } from '../../testing/recorded-streams.ts';

const OK = { code: ControlResponseCode.OK };
const rejection = (text: string) => ({ code: ControlResponseCode.ERROR, errorMessage: expect.stringContaining(text) });

/** An archive, and two other hosts. Each is an identity. */
async function openFixture(options: Parameters<typeof ArchiveFixture.open>[0]) {
  const stage = await ArchiveFixture.open({ controlChannel: 'aeron:udp?endpoint=archive-host:8010', ...options });
  const local = await RawArchiveClient.connect(stage);
  const routeFrom = async (host: string) => {
    const place = { aeronDirectoryName: AERON_DIRECTORY, platform: stage.world.platform(host) };
    stage.invoke(
      (
        await MediaDriver.launch({
          ...place,
          platform: wokenPlatform(stage.world.platform(host)),
          threadingMode: 'INVOKER',
          environment: {},
        })
      ).invoker,
    );
    return {
      aeron: Aeron.connectNow(place),
      requestChannel: `aeron:udp?endpoint=${stage.host.name}:8010|term-length=64k`,
      responseChannel: `aeron:udp?endpoint=${host}:8020|term-length=64k`,
    };
  };
  const rejectionCount = (name: LimitName): number => {
    const { countersReader } = local.aeron;
    let count = 0;
    countersReader.forEachMetadata((id, _typeId, _key, label) => {
      count += label.startsWith(limitLabel(name)) ? countersReader.getCounterValue(id) : 0;
    });
    return count;
  };
  const [greedyRoute, otherRoute] = [await routeFrom('greedy'), await routeFrom('other')];
  const greedy = await RawArchiveClient.connect(stage, { route: greedyRoute });
  return { stage, local, greedy, greedyRoute, otherRoute, rejectionCount };
}

describe('a peer at its limit is rejected, and another one is served', () => {
  it('for control sessions, until it closes one', async () => {
    const { stage, greedy, greedyRoute, otherRoute, rejectionCount } = await openFixture({ peerMaxSessions: 1 });
    const second = await RawArchiveClient.open(stage, undefined, greedyRoute);
    expect(await second.sendConnect()).toMatchObject(rejection('aeron.archive.peer.max.sessions'));
    expect(rejectionCount('CONTROL_SESSIONS')).toBe(1);
    await RawArchiveClient.connect(stage, { route: otherRoute });
    greedy.send('CloseSessionRequest', {});
    await stage.advance(50);
    await RawArchiveClient.connect(stage, { route: greedyRoute });
  });

  it('for recordings and replays, until it stops one', async () => {
    const fixture = await openFixture({ peerMaxRecordings: 1, peerMaxReplays: 1 });
    const { stage, greedy, rejectionCount } = fixture;
    const other = await RawArchiveClient.connect(stage, { route: fixture.otherRoute });
    const { recordingId } = await recordStream(stage, fixture.local, { messageCount: 1 });
    const record = (client: RawArchiveClient, streamId: number) =>
      client.request('StartRecordingRequest2', {
        streamId,
        sourceLocation: SourceLocation.LOCAL,
        channel: 'aeron:ipc',
      });
    const { relevantId: subscriptionId } = await record(greedy, 1);
    expect(await record(greedy, 2)).toMatchObject(rejection('aeron.archive.peer.max.recordings'));
    expect(await record(other, 3)).toMatchObject(OK);
    await greedy.requestOk('StopRecordingSubscriptionRequest', { subscriptionId: Number(subscriptionId) });
    expect(await record(greedy, 2)).toMatchObject(OK);

    const replayChannel = 'aeron:udp?endpoint=greedy:8030';
    const replay = (client: RawArchiveClient) =>
      client.request('ReplayRequest', { recordingId, length: -1, replayStreamId: 9, replayToken: -1n, replayChannel });
    expect(await replay(greedy)).toMatchObject(OK);
    expect(await replay(greedy)).toMatchObject(rejection('aeron.archive.peer.max.replays'));
    expect(await replay(other)).toMatchObject(OK);
    await greedy.requestOk('StopAllReplaysRequest', { recordingId });
    expect(await replay(greedy)).toMatchObject(OK);
    expect([rejectionCount('RECORDINGS'), rejectionCount('REPLAYS')]).toEqual([1, 1]);
  });

  it('for replay tokens and warnings, until their period ends', async () => {
    const { stage, greedy, otherRoute, rejectionCount } = await openFixture({});
    const other = await RawArchiveClient.connect(stage, { route: otherRoute });
    let sentCount = 0;
    await stage.until(() => {
      while (sentCount < 1000 && greedy.trySend('ReplayTokenRequest', {})) {
        sentCount++;
      }
      greedy.poll();
      return greedy.received.length >= 1000;
    });
    expect(await greedy.request('ReplayTokenRequest', {})).toMatchObject(rejection('too many replay tokens'));
    expect(await other.request('ReplayTokenRequest', {})).toMatchObject(OK);
    await stage.advance(1000, 50); // the tokens expire
    expect(await greedy.request('ReplayTokenRequest', {})).toMatchObject(OK);

    const errorCount = stage.errors.length;
    for (const client of [...Array<RawArchiveClient>(30).fill(greedy), other]) {
      await stage.until(() => client.trySend('KeepAliveRequest', { controlSessionId: -5 }));
    }
    await stage.until(() => stage.errors.length - errorCount >= 21 && rejectionCount('ARCHIVE_WARNINGS') >= 10);
    await stage.throughout(50, () =>
      expect([stage.errors.length - errorCount, rejectionCount('ARCHIVE_WARNINGS')]).toEqual([21, 10]),
    );
  });
});
