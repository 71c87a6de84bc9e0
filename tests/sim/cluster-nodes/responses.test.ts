// SPDX-License-Identifier: Apache-2.0
/** A response reaches only the request that caused it, and the calls of a client keep their order. */
import type { Cluster, ClusterClient, ClusteredService, ClusterMessage } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';

/** Echoes each message: `late` after a second, and `ignored` never. */
function createEcho(): ClusteredService & { readonly seen: string[] } {
  let cluster: Cluster;
  let respondLate = (): unknown => undefined;
  return {
    seen: [],
    onStart(given) {
      cluster = given;
    },
    onSessionMessage(session, timestamp, buffer, offset, length) {
      const text = buffer.getUtf8(offset, length);
      this.seen.push(text);
      if (text === 'late') {
        respondLate = () => session?.send(text);
        cluster.scheduleTimer(1, timestamp + 1000);
      } else if (text === 'after') {
        respondLate();
        session?.send(text);
      } else if (text !== 'ignored') {
        session?.send(text);
      }
    },
    onTimerEvent: () => void respondLate(),
    onQuery: (session, buffer, offset, length) => void session.send(buffer.getUtf8(offset, length)),
  };
}

type Match = (message: ClusterMessage) => boolean;
const options = { service: createEcho, nodes: 1, stepMs: 4 };
const blind: Match = () => true;
const loose: Match = (message) => message.data.length > 0;
const ask = (client: ClusterClient, text: string, match: Match, signal?: AbortSignal): Promise<string> =>
  client.request(text, match, { timeoutMs: 500, signal }).then(
    (message) => message.text(),
    (error) => error.code ?? error,
  );

it.each([
  ['late', blind, ['TIMEOUT', 'after', 'next']],
  ['ignored', blind, ['TIMEOUT', 'after', 'next']],
  ['late', loose, ['TIMEOUT', 'after', 'next']],
  ['ignored', loose, ['TIMEOUT', 'TIMEOUT', 'next']],
])('no caller gets the response of another after a request that is %s, with %p', (first, match, expected) =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const outcomes = [];
    for (const text of [first, 'after', 'next']) {
      outcomes.push(await ask(client, text, match));
    }
    expect(outcomes).toEqual(expected);
  }),
);

it.each([blind, loose])('the response to an aborted request reaches nobody, with %p', (match) =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const controller = new AbortController();
    const aborted = ask(client, 'first', match, controller.signal);
    controller.abort('aborted');
    expect(await Promise.all([aborted, ask(client, 'second', match)])).toEqual(['aborted', 'second']);
  }),
);

it('concurrent requests get no response of another if the service skips or delays one', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const skipped = await Promise.all(['ignored', 'a'].map((text) => ask(client, text, loose)));
    expect(skipped).toEqual(['TIMEOUT', 'TIMEOUT']);
    const responses = await Promise.all([
      client.request('late', blind),
      client.query('q', blind),
      client.request('b', blind),
    ]);
    expect(responses.map((message) => message.text())).toEqual(['late', 'q', 'b']);
  }));

it('a client whose functions tell the responses apart keeps its session after a timeout', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const { session } = client;
    const exactly = (text: string) => ask(client, text, (message) => message.text() === text);
    expect([await exactly('ignored'), await exactly('a')]).toEqual(['TIMEOUT', 'a']);
    expect(client.session).toEqual(session);
  }));

it('the late response to a request with a key reaches no match function', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect({ correlationIdOf: (message) => message.text() });
    await expect(client.request('late', 'late', { timeoutMs: 100 })).rejects.toMatchObject({ code: 'TIMEOUT' });
    expect(await ask(client, 'after', blind)).toBe('after');
  }));

it('offers and requests that wait for a leader arrive in the order of the calls', () =>
  simulate({ ...options, nodes: 3 }, async (cluster) => {
    const client = await cluster.connect();
    const leader = await cluster.awaitLeader();
    const other = cluster.nodes.find((node) => node !== leader);
    leader.kill();
    other?.kill();
    await cluster.until(() => !client.isConnected, 30_000);
    const request = (text: string) => client.request(text, (message) => message.text() === text, { timeoutMs: 60_000 });
    const calls = [client.offerAsync('1'), request('2'), client.offerAsync('3'), request('4')];
    other?.start();
    await Promise.all(calls);
    expect(cluster.leader?.service?.seen).toEqual(['1', '2', '3', '4']);
    leader.start();
  }));
