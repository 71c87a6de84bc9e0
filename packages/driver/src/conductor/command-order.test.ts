// SPDX-License-Identifier: Apache-2.0

import { type CommandName, ErrorCode, LIMITS } from '@aeron/codecs/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { variants } from '../../../../tests/support/variants.ts';
import { ConductorHarness } from '../testing/conductor-harness.ts';

const SLOW_MS = 800;
const MANUAL = 'aeron:udp?control-mode=manual';
const HOSTS = { slow: '127.0.0.1', slower: '127.0.0.2', quick: '127.0.0.3' };
const at = (endpoint: string): string => `aeron:udp?endpoint=${endpoint}`;

/** A conductor whose clients do not wait for responses. */
class ConductorFixture {
  readonly harness = new ConductorHarness({ options: { publicationTermBufferLength: '64k' } });
  readonly responses = new Map<number, string>();
  #nextId = 1_000_000;

  constructor(slowMs = SLOW_MS) {
    const { names } = this.harness.world;
    for (const [name, address] of Object.entries(HOSTS)) {
      names.set(name, [address]);
    }
    names.latenciesNs.set('slow', slowMs * NS_PER_MS).set('slower', 2 * slowMs * NS_PER_MS);
  }

  send(name: CommandName, fields: object): number {
    const id = this.harness.send(name, { clientId: 1, streamId: 1, correlationId: this.#nextId++, ...fields });
    this.harness.settle();
    return id;
  }

  elapse(durationMs: number): void {
    this.harness.elapse(durationMs);
    for (const { name, fields } of this.harness.events()) {
      if (name === 'ON_ERROR') {
        this.responses.set(Number(fields['offendingCommandCorrelationId']), `error ${fields['errorCode']}`);
      } else if (/SUCCESS|TION_READY/.test(name)) {
        const isShared = name === 'ON_PUBLICATION_READY' && fields['registrationId'] !== fields['correlationId'];
        this.responses.set(Number(fields['correlationId']), isShared ? `shares ${fields['registrationId']}` : 'done');
      }
    }
  }

  /** Replays the commands to the receiver. @returns the bound addresses, and those that were bound twice at a time. */
  sockets(): { bound: string[]; clashes: string[] } {
    let open: { ids: number[]; address: string }[] = [];
    const clashes: string[] = [];
    for (const command of this.harness.agents.commands) {
      if (command.kind === 'open-receive-endpoint' || command.kind === 'add-receive-destination') {
        const { remoteData, hasExplicitEndpoint } = command.channel;
        const address = `${remoteData.address}:${remoteData.port}`;
        const ids = [command.endpointId, 'destinationId' in command ? command.destinationId : command.endpointId];
        clashes.push(...open.filter((socket) => socket.address === address).map(() => address));
        open.push(...(hasExplicitEndpoint ? [{ ids, address }] : []));
      } else if (command.kind === 'close-receive-endpoint' || command.kind === 'remove-receive-destination') {
        const id = 'destinationId' in command ? command.destinationId : command.endpointId;
        open = open.filter(({ ids }) => !ids.includes(id));
      }
    }
    return { bound: open.map(({ address }) => address).sort(), clashes: clashes.sort() };
  }

  /** Replays the commands to the sender. @returns the ids of the destinations that remain. */
  sendDestinations(): number[] {
    let left: { id: number; place: string }[] = [];
    for (const command of this.harness.agents.commands) {
      const place =
        'address' in command && 'endpointId' in command ? JSON.stringify([command.endpointId, command.address]) : '';
      if (command.kind === 'add-send-destination') {
        left.push({ id: command.destinationId, place });
      } else if (command.kind === 'remove-send-destination') {
        left = left.filter((destination) => destination.place !== place);
      } else if (command.kind === 'remove-send-destination-by-id') {
        left = left.filter(({ id }) => id !== command.destinationId);
      }
    }
    return left.map(({ id }) => id).sort();
  }
}

function randomRun(seed: number, slowMs: number) {
  const random = new SeededRandom(seedOf(seed));
  const fixture = new ConductorFixture(slowMs);
  const manual = [`${MANUAL}|tags=1`, 'aeron:udp?tags=1', `${MANUAL}|tags=2`];
  const receivers = manual.map((channel) => fixture.send('ADD_SUBSCRIPTION', { channel }));
  const senders = [1, 2].map((streamId) => fixture.send('ADD_PUBLICATION', { channel: `${MANUAL}|tags=3`, streamId }));
  const subscriptions = [...receivers];
  const publications = [...senders, fixture.send('ADD_PUBLICATION', { channel: `${MANUAL}|tags=3` })];
  const destinations = [0];
  const named = () => at(`${random.pick(['slow', 'slower'])}:${random.pick([4001, 4002])}`);
  const channel = () => (random.chance(0.6) ? named() : at(`${HOSTS.slow}:${random.pick([4001, 4002])}`));
  const source = () => (random.chance(0.8) ? channel() : random.pick(['aeron:ipc', `aeron-spy:${named()}`]));
  const change = (name: CommandName, owners: number[], fields: object) =>
    fixture.send(name, { resourceRegistrationId: random.pick(owners), ...fields });
  const receiving = [
    () => subscriptions.push(fixture.send('ADD_SUBSCRIPTION', { channel: source() })),
    () => subscriptions.push(fixture.send('ADD_SUBSCRIPTION', { channel: `${MANUAL}|tags=${random.pick([1, 2])}` })),
    () => fixture.send('REMOVE_SUBSCRIPTION', { registrationId: random.pick(subscriptions) }),
    () => change('ADD_RCV_DESTINATION', receivers, { channel: source() }),
    () => change('REMOVE_RCV_DESTINATION', receivers, { channel: source() }),
  ];
  const sending = [
    () => publications.push(fixture.send('ADD_PUBLICATION', { channel: named() })),
    () => fixture.send('REMOVE_PUBLICATION', { registrationId: random.pick(publications.slice(1)) }),
    () => destinations.push(change('ADD_DESTINATION', senders.slice(0, 1), { channel: channel() })),
    () => change('REMOVE_DESTINATION', senders.slice(0, 1), { channel: channel() }),
    () =>
      change('REMOVE_DESTINATION_BY_ID', senders.slice(0, 1), { destinationRegistrationId: random.pick(destinations) }),
  ];
  const actions = random.pick([receiving, receiving, sending, [...receiving, ...sending]]);
  for (let i = 0; i < 20; i++) {
    random.pick(actions)();
    fixture.elapse(random.chance(0.15) ? 400 : 0);
  }
  fixture.elapse(4 * SLOW_MS);
  return { seed, responses: fixture.responses, ...fixture.sockets(), destinations: fixture.sendDestinations() };
}

describe('the order of commands with a slow name server', () => {
  it('gives random commands the responses and effects that they have with a quick one', () => {
    const seeds = Array.from({ length: 80 }, (_, index) => index + 1);
    for (const seed of variants(seeds, (each) => each <= 15)) {
      expect(randomRun(seed, SLOW_MS)).toEqual(randomRun(seed, 0));
    }
  });

  it.each(['REMOVE_SUBSCRIPTION', 'CLIENT_CLOSE'] as const)('removes a shared destination before %s', (close) => {
    const fixture = new ConductorFixture();
    const registrationId = fixture.send('ADD_SUBSCRIPTION', { channel: `${MANUAL}|tags=1` });
    fixture.send('ADD_SUBSCRIPTION', { clientId: 2, channel: 'aeron:udp?tags=1' });
    const destination = { resourceRegistrationId: registrationId, channel: at('slower:4001') };
    fixture.send('ADD_RCV_DESTINATION', destination);
    fixture.elapse(3 * SLOW_MS);
    expect(fixture.sockets().bound).toHaveLength(1);
    fixture.send('REMOVE_RCV_DESTINATION', destination);
    fixture.send(close, { registrationId });
    fixture.elapse(3 * SLOW_MS);
    expect([fixture.sockets().bound, fixture.harness.errors]).toEqual([[], []]);
  });

  it('closes a shared publication after the change of its destinations', () => {
    const fixture = new ConductorFixture();
    const [first, second] = [1, 2].map(() => fixture.send('ADD_PUBLICATION', { channel: `${MANUAL}|tags=1` }));
    fixture.send('REMOVE_PUBLICATION', { registrationId: first });
    const change = fixture.send('ADD_DESTINATION', { resourceRegistrationId: first, channel: at('slow:4001') });
    const close = fixture.send('REMOVE_PUBLICATION', { registrationId: second });
    fixture.elapse(2 * SLOW_MS);
    expect([...fixture.responses.keys()].slice(-2)).toEqual([change, close]);
  });

  it('frees the ports of a closed client without waiting for names that only it needed', () => {
    const fixture = new ConductorFixture(20_000);
    const resourceRegistrationId = fixture.send('ADD_SUBSCRIPTION', { channel: MANUAL });
    fixture.send('ADD_RCV_DESTINATION', { resourceRegistrationId, channel: at('quick:4001') });
    fixture.send('ADD_RCV_DESTINATION', { resourceRegistrationId, channel: at('slow:4002') });
    fixture.send('REMOVE_PUBLICATION', {
      registrationId: fixture.send('ADD_PUBLICATION', { channel: at('slow:4003') }),
    });
    fixture.send('CLIENT_CLOSE', {});
    fixture.elapse(1500);
    expect([fixture.sockets().bound, fixture.harness.errors]).toEqual([[], []]);
  });

  it('lets commands for other hosts with the same port pass, as the members of a cluster need', () => {
    const fixture = new ConductorFixture();
    const resourceRegistrationId = fixture.send('ADD_PUBLICATION', { channel: `${MANUAL}|tags=1` });
    const commandsFor = (host: string) =>
      (['REMOVE_DESTINATION', 'ADD_DESTINATION', 'ADD_PUBLICATION'] as const).map((name) =>
        fixture.send(name, { resourceRegistrationId, channel: at(`${host}:4001`) }),
      );
    commandsFor('slower');
    const others = [
      ...commandsFor('quick'),
      fixture.send('ADD_SUBSCRIPTION', { channel: at('quick:4001') }),
      fixture.send('ADD_SUBSCRIPTION', { channel: 'aeron-spy:aeron:udp?tags=1' }),
    ];
    fixture.elapse(SLOW_MS);
    expect([...fixture.responses.keys()].sort()).toEqual([resourceRegistrationId, ...others]);
  });

  it('does not add up the lookups of commands that follow one another', () => {
    const fixture = new ConductorFixture();
    for (let streamId = 1; streamId <= 10; streamId++) {
      fixture.send('ADD_SUBSCRIPTION', { channel: `${at('slow:4001')}|tags=1`, streamId });
    }
    fixture.elapse(2 * SLOW_MS);
    expect([...fixture.responses.values()]).toEqual(Array(10).fill('done'));
  });
});

describe('the replies to a peer with a slow name', () => {
  const reply = (fixture: ConductorFixture, peer: number) =>
    fixture.send('ADD_PUBLICATION', { channel: `${at(`slow:${4000 + peer}`)}|owner=address:10.0.0.${peer}` });

  it('are added however many slow lookups there have been', () => {
    const fixture = new ConductorFixture();
    for (const peer of [1, 1, 2, 3, 4, 5, 6]) {
      const id = reply(fixture, peer);
      fixture.elapse(1000);
      expect(fixture.responses.get(id)).toMatch(/done|shares/);
    }
  });

  it('are deferred only while too many of that peer wait', () => {
    const fixture = new ConductorFixture();
    for (let i = 0; i < LIMITS.PENDING_LOOKUPS.perPeer; i++) {
      reply(fixture, 1);
    }
    const [excess, other] = [reply(fixture, 1), reply(fixture, 2)];
    fixture.elapse(3 * SLOW_MS);
    const later = reply(fixture, 1);
    fixture.elapse(2 * SLOW_MS);
    expect([excess, other, later].map((id) => fixture.responses.get(id))).toEqual([
      `error ${ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE}`,
      'done',
      expect.stringMatching('shares'),
    ]);
  });
});

describe('the cancellation of an add that was rejected temporarily', () => {
  const channel = `${at('127.0.0.1:4001')}|linger=0`;

  /** Returns a conductor that rejects each `add` of the channel temporarily. */
  function withClosingEndpoint(add: CommandName, remove: CommandName): ConductorFixture {
    const fixture = new ConductorFixture();
    const firstId = fixture.send(add, { channel });
    // Without responses from the sender and the receiver, the endpoint stays in its closing state.
    fixture.harness.agents.respondsAutomatically = false;
    fixture.send(remove, { registrationId: firstId });
    fixture.elapse(5000);
    return fixture;
  }

  it.each([
    ['ADD_PUBLICATION', 'REMOVE_PUBLICATION', ErrorCode.UNKNOWN_PUBLICATION],
    ['ADD_EXCLUSIVE_PUBLICATION', 'REMOVE_PUBLICATION', ErrorCode.UNKNOWN_PUBLICATION],
    ['ADD_SUBSCRIPTION', 'REMOVE_SUBSCRIPTION', ErrorCode.UNKNOWN_SUBSCRIPTION],
  ] as const)('is rejected but not logged, unlike a second removal: %s', (add, remove, errorCode) => {
    const fixture = withClosingEndpoint(add, remove);
    const { errors } = fixture.harness;

    const registrationId = fixture.send(add, { channel });
    const cancellationId = fixture.send(remove, { registrationId });
    fixture.elapse(0);
    expect([registrationId, cancellationId].map((id) => fixture.responses.get(id))).toEqual([
      `error ${ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE}`,
      `error ${errorCode}`,
    ]);
    expect(errors).toEqual([]);

    fixture.send(remove, { registrationId });
    expect(errors).toMatchObject([{ errorCode }]);
  });

  it('does not hide the error of another command that names the rejected add', () => {
    const fixture = withClosingEndpoint('ADD_PUBLICATION', 'REMOVE_PUBLICATION');
    const registrationId = fixture.send('ADD_PUBLICATION', { channel });

    fixture.send('ADD_DESTINATION', { resourceRegistrationId: registrationId, channel: at('127.0.0.1:4002') });
    expect(fixture.harness.errors).toHaveLength(1);
  });

  it('is logged if 256 other adds have been rejected since', () => {
    const fixture = withClosingEndpoint('ADD_PUBLICATION', 'REMOVE_PUBLICATION');
    const [oldestId, nextId] = Array.from({ length: 257 }, () => fixture.send('ADD_PUBLICATION', { channel }));

    fixture.send('REMOVE_PUBLICATION', { registrationId: nextId });
    expect(fixture.harness.errors).toEqual([]);
    fixture.send('REMOVE_PUBLICATION', { registrationId: oldestId });
    expect(fixture.harness.errors).toMatchObject([{ errorCode: ErrorCode.UNKNOWN_PUBLICATION }]);
  });
});
