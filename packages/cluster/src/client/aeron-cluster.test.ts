// SPDX-License-Identifier: Apache-2.0
/** What Java's documentation and tests expect of a class with this name. */
import { AERON_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { BufferClaim, CLOSED, MAX_POSITION_EXCEEDED, NOT_CONNECTED } from '@aeron/client';
import { ScriptedMember } from '../testing/scripted-peers.ts';
import { AeronCluster } from './aeron-cluster.ts';
import type { EgressListener } from './egress-stream.ts';

const NEW_LEADER_TIMEOUT_MS = 300;
const MESSAGE_TIMEOUT_MS = 1000;

async function connected(listener: Partial<EgressListener> = {}, isAeronSupplied = false) {
  const fixture = await ArchiveFixture.open();
  const member = await ScriptedMember.open(fixture, 0);
  const connecting = AeronCluster.connect(
    { onMessage: () => undefined, ...listener },
    {
      ...(isAeronSupplied
        ? { aeron: fixture.connect() }
        : { platform: fixture.platform(), aeronDirectoryName: AERON_DIRECTORY }),
      ingressEndpoints: `0=${member.endpoint}`,
      newLeaderTimeoutNs: `${NEW_LEADER_TIMEOUT_MS}ms`,
      messageTimeoutNs: `${MESSAGE_TIMEOUT_MS}ms`,
    },
  );
  await member.respond((await member.awaitConnectRequest()).correlationId, 'OK');
  const cluster = await fixture.settle(connecting);
  const untilWork = () => fixture.until(() => cluster.pollEgress() > 0, 5000);
  const expectEndAfter = async (timeoutMs: number) => {
    await fixture.throughout(timeoutMs - 20, () =>
      expect([cluster.pollEgress(), cluster.isClosed]).toEqual([0, false]),
    );
    await fixture.advance(100);
    expect([cluster.pollEgress(), cluster.isClosed]).toEqual([1, true]);
  };
  return { fixture, member, cluster, untilWork, expectEndAfter };
}

describe('an AeronCluster', () => {
  it('lets a claim reach only the message, and leaves no claim open after a bad length', async () => {
    const { fixture, member, cluster } = await connected();
    const claim = new BufferClaim();
    expect(() => cluster.tryClaim(-1, claim)).toThrow('length=-1');
    await fixture.until(() => cluster.tryClaim(5, claim) > 0);
    expect(() => claim.putUtf8(0, 'Grüße')).toThrow('length=7 claimed=5');
    expect(() => claim.putInt32(-4, 0)).toThrow(RangeError);
    claim.putAscii(0, 'hello');
    claim.commit();
    await fixture.until(() => member.texts.length > 0);
    expect(member.texts).toEqual(['hello']);
  });

  it.each([false, true])(
    'closes with its session, and so does its own client: isAeronSupplied=%s',
    async (isSupplied) => {
      const codes: string[] = [];
      const { member, cluster, untilWork } = await connected(
        { onSessionEvent: ({ code }) => codes.push(code) },
        isSupplied,
      );
      await member.respond(0, 'CLOSED');
      await untilWork();
      expect([codes, cluster.isClosed, cluster.aeron.isClosed]).toEqual([['CLOSED'], true, !isSupplied]);
      expect([cluster.offer('late'), cluster.sendKeepAlive(), cluster.pollEgress()]).toEqual([CLOSED, false, 0]);
      expect(() => cluster.sendAdminRequestToTakeASnapshot(1)).toThrow('closed');
    },
  );

  it('closes its ingress when the egress ends, and closes if no new leader comes', async () => {
    const { member, cluster, untilWork, expectEndAfter } = await connected();
    const { ingressPublication } = cluster;
    await member.close();
    await untilWork();
    expect([ingressPublication?.isClosed, cluster.offer('early')]).toEqual([true, NOT_CONNECTED]);
    await expectEndAfter(NEW_LEADER_TIMEOUT_MS);
  });

  it("closes if it can't reach the new leader", async () => {
    const onNewLeader = jest.fn();
    const { member, untilWork, expectEndAfter } = await connected({ onNewLeader });
    const leader = { leadershipTermId: 1, leaderMemberId: 1, ingressEndpoints: '1=localhost:9102' };
    await member.send('NewLeaderEvent', { ...leader, clusterSessionId: 1 });
    await untilWork();
    expect(onNewLeader.mock.calls).toEqual([[leader]]);
    await expectEndAfter(MESSAGE_TIMEOUT_MS);
  });

  it('closes at the maximum position', async () => {
    const { cluster } = await connected();
    cluster.trackIngressPublicationResult(MAX_POSITION_EXCEEDED);
    expect(cluster.isClosed).toBe(true);
  });

  it('closes at the first poll after its Aeron client has closed', async () => {
    const { fixture, cluster } = await connected({}, true);
    await fixture.settle(cluster.aeron.close());
    cluster.pollEgress();
    expect(cluster.closeReason).toMatchObject({ code: 'CLUSTER_SESSION_LOST' });
  });

  it("throws its listener's error, and one for an unexpected schema, from the poll", async () => {
    const onMessage = () => {
      throw new Error('the listener has failed');
    };
    const { member, cluster, untilWork } = await connected({ onMessage });
    await member.message('hello');
    await expect(untilWork()).rejects.toThrow('the listener has failed');
    await member.sendBytes([new Uint8Array(8)]);
    await expect(untilWork()).rejects.toThrow('schemaId=0');
    expect([cluster.pollEgress(), cluster.state]).toEqual([0, 'CONNECTED']);
  });
});
