// SPDX-License-Identifier: Apache-2.0
/**
 * Corruption in the files of a topic costs only the messages that it has hit. See
 * docs/internals/typed-services.md#topics.
 */
import { EMPTY_FILE_PREFIX, FileWindow, hashOfName, writeHeader } from '@aeron/cluster/files/file-blocks';
import type { Topic } from '@aeron/typed';
import { follow, range, run, type TopicsFixture } from './fixture.ts';

type Node = TopicsFixture['cluster']['nodes'][number];

const COUNT = 60;
const VALUE_LENGTH = 5000;
const PURGING = { 'aeron.cluster.retention.snapshots': '1', 'aeron.cluster.retention.interval': '100ms' };
const SINGLE = { nodes: 1, stepMs: 8, properties: PURGING };

const without = (...lost: number[]): number[] => range(COUNT).filter((offset) => !lost.includes(offset));
const filesOf = ({ disk }: Node): string[] => disk.files().filter((path) => /topic-2-\d+\.seg\.dat$/.test(path));
const corrupt = (firstOffset: number, nextOffset: number) => ({
  code: 'MESSAGES_CORRUPT',
  message: expect.stringContaining(`topic=clicks offsets=${firstOffset}..${nextOffset - 1}`),
  data: { topic: 'clicks', firstOffset, nextOffset },
});

/**
 * Makes three segments, with a batch for each message. Afterwards no member has the log that could write them again.
 */
async function fill({ client, cluster }: TopicsFixture): Promise<Topic> {
  const clicks = await client.topic('clicks', { maxBytes: '1m' });
  for (const offset of range(COUNT)) {
    await clicks.publish(Buffer.alloc(VALUE_LENGTH, offset), { key: `${offset % 3}` });
  }
  await cluster.snapshot();
  await cluster.until(() => cluster.nodes.every(({ disk }) => !disk.files().includes('/data/archive/0-0.rec')));
  return clicks;
}

/** @param offset of a message in the first segment. */
function hit(node: Node, offset: number): void {
  node.disk.flipBit(filesOf(node)[0] as string, (offset + 0.5) * VALUE_LENGTH);
}

async function readAll(topic: Topic, offset = 0) {
  const { items, ended } = follow(() => topic.read({ from: { offset }, end: 'now' }));
  const error = await ended;
  expect(items.filter((each) => !each.value.equals(Buffer.alloc(VALUE_LENGTH, each.offset)))).toEqual([]);
  return { offsets: items.map((each) => each.offset), error };
}

/** Works until the consumer has no lag, or the worker fails. */
async function workOff({ cluster }: TopicsFixture, topic: Topic, handle: (offset: number) => void = () => undefined) {
  const abort = new AbortController();
  const offsets: number[] = [];
  const options = { signal: abort.signal, maxDeliveries: 1, onError: () => undefined };
  let error: unknown;
  const ended = topic
    .work('statistics', options, ({ offset }) => {
      offsets.push(offset);
      handle(offset);
    })
    .catch((thrown) => {
      error = thrown;
    });
  while (error === undefined && (await topic.consumers())[0]?.lagMessages !== 0) {
    await cluster.advance(100);
  }
  abort.abort();
  await ended;
  return { offsets: offsets.sort((a, b) => a - b), error };
}

it('a single server names the corrupt message, serves all others, and skips it once the loss is accepted', () =>
  run(async (fixture) => {
    const { client, cluster } = fixture;
    const [node] = cluster.nodes as [Node];
    const clicks = await fill(fixture);
    hit(node, 10);
    expect(await readAll(clicks)).toMatchObject({ offsets: range(10), error: corrupt(10, 11) });
    expect(await workOff(fixture, clicks)).toMatchObject({ offsets: range(10), error: corrupt(10, 11) });
    node.kill();
    await cluster.recover();
    expect(await readAll(clicks, 11)).toEqual({ offsets: range(COUNT - 11, 11) });
    expect(await (await client.topic('orders')).publish('one')).toMatchObject({ offset: 0 });
    expect(await client.admin.verify('clicks')).toMatchObject([corrupt(10, 11).data]);
    expect(await client.admin.acceptLoss('clicks')).toMatchObject([corrupt(10, 11).data]);
    await cluster.snapshot();
    node.kill();
    hit(node, 10); // the bytes are intact again, but the log has decided
    await cluster.recover();
    expect(await readAll(clicks)).toEqual({ offsets: without(10) });
    expect(await workOff(fixture, clicks)).toEqual({ offsets: range(COUNT - 11, 11) });
    expect([await client.admin.verify('clicks'), (await clicks.info()).lostCount]).toEqual([[], 1]);
  }, SINGLE));

it('a replay gives the same results, dead letters too, after a file that the workers have read is gone', () =>
  run(async (fixture) => {
    const { client, cluster } = fixture;
    const [node] = cluster.nodes as [Node];
    const clicks = await fill(fixture);
    await workOff(fixture, clicks, (offset) => expect(offset).not.toBe(5));
    const consumers = await clicks.consumers();
    node.kill();
    node.disk.delete(filesOf(node)[0] as string);
    await cluster.recover();
    expect(await clicks.consumers()).toEqual(consumers);
    expect((await clicks.deadLetters('statistics').last())?.value).toEqual(Buffer.alloc(VALUE_LENGTH, 5));
    expect(await readAll(clicks)).toMatchObject({ offsets: [], error: corrupt(0, 26) });
    expect(await client.admin.acceptLoss('clicks')).toMatchObject([corrupt(0, 26).data]);
    expect(await readAll(clicks)).toEqual({ offsets: without(...range(26)) });
  }, SINGLE));

it('a worker that was given a corrupt message releases it, and that counts as no delivery', () =>
  run(async (fixture) => {
    const [node] = fixture.cluster.nodes as [Node];
    await workOff(fixture, await fixture.client.topic('clicks', { maxBytes: '1m' }));
    const clicks = await fill(fixture);
    hit(node, 20);
    const first = await workOff(fixture, clicks);
    expect(first.error).toMatchObject(corrupt(20, 21));
    hit(node, 20);
    const second = await workOff(fixture, clicks);
    expect([...first.offsets, ...second.offsets].sort((a, b) => a - b)).toEqual(range(COUNT));
  }, SINGLE));

it('verify queries the members again, so it finds no corruption just after a repair of a follower', () =>
  run(
    async (fixture) => {
      const { client, cluster } = fixture;
      await fill(fixture);
      for (const node of cluster.nodes) {
        hit(node, 10);
      }
      expect(await client.admin.verify('clicks')).toMatchObject([corrupt(10, 11).data]);
      hit(cluster.nodes.find((node) => node !== cluster.leader) as Node, 10); // the bytes are intact again
      expect(await client.admin.verify('clicks')).toEqual([]);
    },
    { ...SINGLE, nodes: 3 },
  ));

it('readers and workers notice nothing while each message has one intact copy', () =>
  run(
    async (fixture) => {
      const { cluster } = fixture;
      const clicks = await fill(fixture);
      const { leader } = cluster;
      for (const node of cluster.nodes) {
        [3, 21].forEach((first) => void [0, 1].map((step) => hit(node, first + ((node.id + step) % 3))));
      }
      const [read, worked] = await Promise.all([readAll(clicks), workOff(fixture, clicks)]);
      expect([read, worked]).toEqual([{ offsets: range(COUNT) }, { offsets: range(COUNT) }]);
      expect([cluster.leader?.id, await fixture.client.admin.verify('clicks')]).toEqual([leader?.id, []]);
    },
    { ...SINGLE, nodes: 3 },
  ));

it('a loss is not accepted while the member with the last copy is down, and holds on all members once it is', () =>
  run(
    async (fixture) => {
      const { client, cluster } = fixture;
      const clicks = await fill(fixture);
      const witness = cluster.nodes.find((node) => node !== cluster.leader) as Node;
      await witness.stop();
      for (const node of cluster.nodes) {
        (node === witness ? [20] : [10, 20]).forEach((offset) => void hit(node, offset));
      }
      await expect(client.admin.acceptLoss('clicks')).rejects.toMatchObject({ code: 'NOT_READY' });
      await cluster.recover();
      await cluster.poll(async () => (await client.admin.verify('clicks')).every(({ mayHaveCopy }) => !mayHaveCopy));
      expect(await client.admin.acceptLoss('clicks')).toMatchObject([corrupt(20, 21).data]);
      await cluster.leader?.stop();
      expect(await readAll(clicks)).toEqual({ offsets: without(20) });
    },
    { ...SINGLE, nodes: 3 },
  ));

it('readers notice nothing if the growing file of the leader is that of another cluster, with the same lengths', () =>
  run(
    async ({ client, cluster }) => {
      const clicks = await client.topic('clicks');
      for (const offset of range(30)) {
        await clicks.publish(Buffer.alloc(VALUE_LENGTH, offset));
      }
      await cluster.snapshot();
      const leader = cluster.leader as Node;
      const [path, name] = [filesOf(leader)[0] as string, 'topic-2-0.seg'];
      const file = Buffer.from(cluster.world.platform(leader.host.name).files.read(path));
      let prefix = EMPTY_FILE_PREFIX;
      for (const { position, end, bytes = Buffer.alloc(0) } of new FileWindow(name, 0, file).split(0, file.length)) {
        bytes.fill(0xee, 20, 28); // the two fingerprints
        const header = new DataView(file.buffer, file.byteOffset + position);
        prefix = { length: end, checksum: writeHeader(header, hashOfName(name), prefix, [bytes]) };
      }
      leader.disk.overwrite(path, 0, file);
      expect(await readAll(clicks)).toEqual({ offsets: range(30) });
    },
    { stepMs: 8 },
  ));

it('new corruption beside a message without any copy is repaired, and not abandoned with it', () =>
  run(
    async (fixture) => {
      const { client, cluster } = fixture;
      const clicks = await fill(fixture);
      cluster.nodes.forEach((node) => void hit(node, 5));
      expect(await client.admin.verify('clicks')).toMatchObject([corrupt(5, 6).data]);
      hit(cluster.leader as Node, 6);
      expect(await client.admin.acceptLoss('clicks')).toMatchObject([corrupt(5, 6).data]);
      expect(await readAll(clicks)).toEqual({ offsets: without(5) });
    },
    { ...SINGLE, nodes: 3 },
  ));
