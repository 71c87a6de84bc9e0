// SPDX-License-Identifier: Apache-2.0
/**
 * Each public argument and option rejects invalid values, before it has any effect
 * (docs/internals/transport.md#arguments). A new method of a known class is swept immediately. A new class needs a row
 * in rows.ts, or a reason in exceptions.ts.
 */
import { type EntryPoint, publicEntryPoints } from './entry-points.ts';
import { type ArgumentFixture, withExtension, withFixture } from './rows.ts';
import { isSwept, probesOf, startProbes } from './sweep.ts';

const entrances = publicEntryPoints();
const ofExtension = entrances.filter(({ owner }) => owner === 'ConsensusModuleControl');
const swept = entrances.filter((each) => isSwept(each) && !ofExtension.includes(each));

function probesIn(fixture: ArgumentFixture, chosen: readonly EntryPoint[]) {
  return chosen.flatMap((entrance) => {
    const row = fixture.rows[entrance.owner] ?? {};
    if (row.instance === undefined && (entrance.kind === 'method' || entrance.kind === 'setter')) {
      throw new Error(`the sweep needs an instance, or a reason: entrance=${entrance.name}`);
    }
    const overloads = swept.filter(({ name, entry }) => name === entrance.name && entry === entrance.entry);
    return probesOf(entrance, overloads, row, fixture.values);
  });
}

it('finds inherited methods, setters, and options inside options', () => {
  const named = (name: string) => entrances.find((each) => each.name === name);
  expect(named('ArchiveClient.purgeRecording')?.parameters.map(({ name }) => name)).toEqual(['recordingId', 'options']);
  expect(named('ChannelUri.media')?.kind).toBe('setter');
  const live = named('ArchiveClient.replay')?.parameters[1]?.options.find(({ name }) => name === 'live');
  expect(live?.options.map(({ name }) => name)).toEqual(['channel', 'streamId']);
});

it('each bad argument is rejected by name and value, has no effect, and leaves the clients usable', async () => {
  await withFixture(async (fixture) => {
    await fixture.simulated.advance(1000); // Lets the member finish its start, which takes ids too.
    const before = fixture.effects();
    const inService = ({ owner }: EntryPoint): boolean => ['Cluster', 'ClientSession', 'ServiceFiles'].includes(owner);
    const outside = probesIn(
      fixture,
      swept.filter((each) => !inService(each)),
    );
    const outsideFaults = startProbes(outside);
    await fixture.simulated.advance(200);
    const after = fixture.effects();
    const serviceFaults = await fixture.inEntry(() => startProbes(probesIn(fixture, swept.filter(inService))));

    expect([...outsideFaults(), ...serviceFaults()]).toEqual([]);
    expect(after).toEqual(before);
    expect(await fixture.archive.listRecordings(0, 10)).not.toEqual([]);
    expect(await fixture.aeron.addPublication('aeron:ipc', 99)).toMatchObject({ streamId: 99 });
    expect(fixture.effects().errors).toEqual([]);
  });
});

it('so is each bad argument of an extension of the consensus module', async () => {
  await withExtension((row) => {
    expect(startProbes(ofExtension.flatMap((each) => probesOf(each, [each], row, {})))()).toEqual([]);
  });
});
