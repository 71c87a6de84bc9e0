// SPDX-License-Identifier: Apache-2.0
/**
 * UDP between drivers and clients in separate processes, over real loopback sockets: every kind of channel, threading
 * mode and transport, also with losses. All flows of a cell run at the same time.
 */

import { stopDriver } from './system-fixture.ts';
import { UdpFixture, type UdpFixtureOptions } from './udp-fixture.ts';
import { FLOWS, FLOWS_OF_EACH_END_POINT, playFlow, REJECTION_FLOW, UNRELIABLE_FLOW } from './udp-flows.ts';
import { until } from './until.ts';
import { variants } from './variants.ts';

jest.setTimeout(120_000);

const THREADING_MODES = ['SHARED', 'SHARED_NETWORK', 'DEDICATED', 'INVOKER'] as const;
const TRANSPORTS = process.platform === 'linux' ? (['dgram', 'batch', 'offload'] as const) : (['dgram'] as const);
const CLIENT_HEARTBEAT_TYPE_ID = 11;
/** Rates and seeds of losses, for sent and received frames in both directions. */
const LOSSES = {
  'aeron.SendChannelEndpoint.supplier': 'debug',
  'aeron.ReceiveChannelEndpoint.supplier': 'debug',
  'aeron.debug.send.data.loss.rate': '0.05',
  'aeron.debug.send.data.loss.seed': '1',
  'aeron.debug.send.control.loss.rate': '0.05',
  'aeron.debug.send.control.loss.seed': '2',
  'aeron.debug.receive.data.loss.rate': '0.05',
  'aeron.debug.receive.data.loss.seed': '3',
  'aeron.debug.receive.control.loss.rate': '0.05',
  'aeron.debug.receive.control.loss.seed': '4',
};
/** Losses by the settings for interceptors of the C driver. */
const INTERCEPTED = {
  'aeron.udp.channel.outgoing.interceptors': 'loss',
  'aeron.udp.channel.incoming.interceptors': 'loss',
  'aeron.udp.channel.transport.bindings.loss.args': 'rate=0.1|seed=7|recv-msg-mask=0x2',
};

interface Cell extends UdpFixtureOptions {
  readonly losses: boolean;
  readonly flows: readonly string[];
}

/**
 * The transport with which a threading mode runs all flows. The other transports run one flow for each kind of
 * endpoint.
 */
const THOROUGH: Readonly<Record<(typeof THREADING_MODES)[number], string>> =
  process.platform === 'linux'
    ? { SHARED: 'batch', SHARED_NETWORK: 'batch', DEDICATED: 'offload', INVOKER: 'dgram' }
    : { SHARED: 'dgram', SHARED_NETWORK: 'dgram', DEDICATED: 'dgram', INVOKER: 'dgram' };
/** An unreliable stream does not repair losses, so they can't be counted. */
const RELIABLE_FLOWS = FLOWS.filter((name) => name !== UNRELIABLE_FLOW);

const ALL_CELLS: readonly Cell[] = [
  ...THREADING_MODES.flatMap((threadingMode) =>
    TRANSPORTS.map((datagramTransport) => ({
      threadingMode,
      datagramTransport,
      losses: false,
      flows: datagramTransport === THOROUGH[threadingMode] ? FLOWS : FLOWS_OF_EACH_END_POINT,
    })),
  ),
  { threadingMode: 'SHARED', datagramTransport: 'auto', settings: LOSSES, losses: true, flows: RELIABLE_FLOWS },
  { threadingMode: 'DEDICATED', datagramTransport: 'auto', settings: INTERCEPTED, losses: true, flows: RELIABLE_FLOWS },
];

/** Two modes with their thorough transport, and a third one with losses. */
const CELLS = variants(ALL_CELLS, ({ threadingMode, datagramTransport, losses }) =>
  losses
    ? threadingMode === 'DEDICATED'
    : ['SHARED', 'INVOKER'].includes(threadingMode) && datagramTransport === THOROUGH[threadingMode],
);

export function describeCells(...threadingModes: Cell['threadingMode'][]): void {
  const cells = CELLS.filter(({ threadingMode }) => threadingModes.includes(threadingMode));
  describe.each(cells)('$threadingMode over $datagramTransport, losses: $losses', testCell);
}

function testCell(cell: Cell): void {
  let fixture: UdpFixture;
  const { flows } = cell;
  const running = new Map<string, Promise<void>>();

  beforeAll(async () => {
    fixture = new UdpFixture(cell);
    await fixture.open();
    for (const name of flows) {
      const flow = playFlow(name, fixture);
      flow.catch(() => undefined); // its test reports it
      running.set(name, flow);
    }
  });

  afterAll(() => fixture.close());

  it.each(flows)('%s', (name) => running.get(name));

  it('has repaired losses, if there were any', () => {
    const counts = fixture.peers.map(({ directory }) => fixture.system.view(directory));
    const sum = (name: 'NAK_MESSAGES_SENT' | 'NAK_MESSAGES_RECEIVED' | 'RETRANSMITS_SENT'): number =>
      counts.reduce((total, view) => total + view.system(name), 0);
    const repairs = [sum('NAK_MESSAGES_SENT'), sum('NAK_MESSAGES_RECEIVED'), sum('RETRANSMITS_SENT')];
    expect(Math.min(...repairs)).toBeGreaterThan(cell.losses ? 20 : -1);
  });

  it('releases all resources, counts errors correctly, and shuts down', async () => {
    for (const { client, directory, driver } of fixture.peers) {
      const view = fixture.system.view(directory);
      await until(
        () => view.counters().every(({ typeId }) => typeId === CLIENT_HEARTBEAT_TYPE_ID),
        () => `counters are left: ${JSON.stringify(view.counters())}`,
      );
      expect(view.system('INVALID_PACKETS')).toBe(0);
      const hasRejected = directory === fixture.near.directory && flows.includes(REJECTION_FLOW);
      expect(view.system('ERRORS')).toBe(hasRejected ? 1 : 0);
      expect(await client.call('status')).toMatchObject({ isClosed: false, errors: [] });
      await client.exit();
      await stopDriver(driver);
      expect(await driver.ended).toMatchObject({ code: 0, stderr: '' });
    }
  });
}
