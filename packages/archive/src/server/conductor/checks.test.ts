// SPDX-License-Identifier: Apache-2.0

import { testLogger } from '@aeron/core/internal-testing';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';

const messagesOf = (fixture: ArchiveFixture): string[] => fixture.errors.map(({ message }) => message);

describe('an archive that starts', () => {
  it.each(['unknown-host', '203.0.113.7'])('warns that it cannot receive a replication at %s', async (host) => {
    const replicationChannel = `aeron:udp?endpoint=${host}:9000`;
    const fixture = await ArchiveFixture.open({ replicationChannel });
    await fixture.until(() => fixture.errors.length > 0);
    await fixture.throughout(20, () =>
      expect(messagesOf(fixture)).toEqual([
        expect.stringContaining(`aeron.archive.replication.channel=${replicationChannel}`),
      ]),
    );
  });

  it('accepts the name of its machine, and points out a response channel that others cannot reach', async () => {
    const notices: string[] = [];
    const fixture = await ArchiveFixture.open({
      controlChannel: 'aeron:udp?endpoint=0.0.0.0:8010',
      replicationChannel: 'aeron:udp?endpoint=archive-host:0',
      replicationResponseChannel: 'aeron:udp?endpoint=localhost:0',
      logger: testLogger((text, { code }) => code !== 'STARTED' && notices.push(text)),
    });
    await fixture.until(() => notices.length > 0);
    await fixture.advance(100); // no second notice and no error may follow
    expect(notices).toEqual([expect.stringContaining('control.response.channel=aeron:udp?endpoint=localhost:0')]);
    expect(fixture.errors).toEqual([]);
  });

  it('reports a running archive with the same id, but not its killed predecessor', async () => {
    const fixture = await ArchiveFixture.open({ archiveId: '7' });
    fixture.killArchive();
    await fixture.startArchive();
    await fixture.throughout(61_000, () => expect(fixture.errors).toEqual([]), 250);
    await fixture.startOtherArchive({ archiveId: '7', controlChannelEnabled: false, localControlStreamId: 11 });
    await fixture.advance(61_000, 250); // the check runs once a minute
    expect(messagesOf(fixture)).toEqual([expect.stringContaining('has the same id')]);
  });
});
