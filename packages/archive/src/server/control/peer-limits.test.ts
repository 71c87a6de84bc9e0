// SPDX-License-Identifier: Apache-2.0

import { Aeron } from '@aeron/client';
import { type LimitName, limitLabel } from '@aeron/codecs/internal';
import { ControlResponseCode, SourceLocation } from '@aeron/codecs/internal-archive';
import { wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { AERON_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { recordStream } from '../../testing/recorded-streams.ts';

const OK = { code: ControlResponseCode.OK };
const rejection = (text: string) => ({ code: ControlResponseCode.ERROR, errorMessage: expect.stringContaining(text) });

/** An archive, and two other hosts. Each is an identity. */
async function openFixture(options: Parameters<typeof ArchiveFixture.open>[0]) {
  const fixture = await ArchiveFixture.open({ controlChannel: 'aeron:udp?endpoint=archive-host:8010', ...options });
  const local = await RawArchiveClient.connect(fixture);
  const routeFrom = async (host: string) => {
    const place = { aeronDirectoryName: AERON_DIRECTORY, platform: fixture.world.platform(host) };
    fixture.invoke(
      (
        await MediaDriver.launch({
          ...place,
          platform: wakeDrivenPlatform(fixture.world.platform(host)),
          threadingMode: 'INVOKER',
          environment: {},
        })
      ).invoker,
    );
    return {
      aeron: Aeron.connectNow(place),
      requestChannel: `aeron:udp?endpoint=${fixture.host.name}:8010|term-length=64k`,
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
  const greedy = await RawArchiveClient.connect(fixture, { route: greedyRoute });
  return { fixture, local, greedy, greedyRoute, otherRoute, rejectionCount };
}

describe('a peer at its limit is rejected, and another one is served', () => {
  it('for control sessions, until it closes one', async () => {
    const { fixture, greedy, greedyRoute, otherRoute, rejectionCount } = await openFixture({ peerMaxSessions: 1 });
    const second = await RawArchiveClient.open(fixture, undefined, greedyRoute);
    expect(await second.sendConnect()).toMatchObject(rejection('aeron.archive.peer.max.sessions'));
    expect(rejectionCount('CONTROL_SESSIONS')).toBe(1);
    await RawArchiveClient.connect(fixture, { route: otherRoute });
    greedy.send('CloseSessionRequest', {});
    await fixture.advance(50);
    await RawArchiveClient.connect(fixture, { route: greedyRoute });
  });

  it('for recordings and replays, until it stops one', async () => {
    const fixture = await openFixture({ peerMaxRecordings: 1, peerMaxReplays: 1 });
    const { fixture: harness, greedy, rejectionCount } = fixture;
    const other = await RawArchiveClient.connect(harness, { route: fixture.otherRoute });
    const { recordingId } = await recordStream(harness, fixture.local, { messageCount: 1 });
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
    const { fixture, greedy, otherRoute, rejectionCount } = await openFixture({});
    const other = await RawArchiveClient.connect(fixture, { route: otherRoute });
    let sentCount = 0;
    await fixture.until(() => {
      while (sentCount < 1000 && greedy.trySend('ReplayTokenRequest', {})) {
        sentCount++;
      }
      greedy.poll();
      return greedy.received.length >= 1000;
    });
    expect(await greedy.request('ReplayTokenRequest', {})).toMatchObject(rejection('too many replay tokens'));
    expect(await other.request('ReplayTokenRequest', {})).toMatchObject(OK);
    await fixture.advance(1000, 50); // the tokens expire
    expect(await greedy.request('ReplayTokenRequest', {})).toMatchObject(OK);

    const errorCount = fixture.errors.length;
    for (const client of [...Array<RawArchiveClient>(30).fill(greedy), other]) {
      await fixture.until(() => client.trySend('KeepAliveRequest', { controlSessionId: -5 }));
    }
    await fixture.until(() => fixture.errors.length - errorCount >= 21 && rejectionCount('ARCHIVE_WARNINGS') >= 10);
    await fixture.throughout(50, () =>
      expect([fixture.errors.length - errorCount, rejectionCount('ARCHIVE_WARNINGS')]).toEqual([21, 10]),
    );
  });
});
