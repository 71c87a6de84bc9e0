// SPDX-License-Identifier: Apache-2.0
/**
 * For tests: a sender in a simulated world. The test acts as the conductor and the publisher. An ordinary socket stands
 * in for the receiver. That socket records what arrives, and the test can send any frame from it.
 */

import {
  initExclusiveWriter,
  type LogBuffers,
  PublicationLog,
  SystemCounterId,
  type SystemCounterName,
} from '@aeron/codecs/internal';
import { appendMessageExclusive } from '@aeron/codecs/testing/append';
import { createLog } from '@aeron/codecs/testing/test-log';
import { AtomicBuffer, AtomicCounter, type SocketAddress, ThreadLocalQueue } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { ipcLogParameters } from '../conductor/log-parameters.ts';
import type { SenderConfig } from '../config/agent-configs.ts';
import { Sender } from '../sender/sender.ts';
import type { ConductorCommand, SenderCommand, SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SenderResources } from '../shared/network-resources.ts';
import { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { createStateMemory, stateSlot } from '../shared/state-table.ts';
import { DEFAULT_PUBLICATION_PARAMS, TERM_LENGTH } from './ipc-log.ts';
import {
  INITIAL_TERM_ID,
  ipv4,
  MS,
  RECEIVER_ADDRESS,
  ReceiverPeer,
  SECOND,
  SESSION_ID,
  STREAM_ID,
} from './receiver-peer.ts';

export const MTU_LENGTH = 1408;
export const ENDPOINT_ID = 77;
export const SENDER_ADDRESS = '10.0.0.1';
export const RECEIVER_PORT = 20121;

const COUNTER_COUNT = 256;
const COUNTER_LENGTH = 128;
const STATE_SLOT_COUNT = 16;
/** The first counter id of the first publication. Each publication uses a range of ten ids. */
const FIRST_COUNTER_ID = 60;
const COUNTERS_PER_PUBLICATION = 10;
export const DESTINATIONS_COUNTER_ID = 50;

const SENDER_CONFIG: SenderConfig = {
  timerSlackNs: 20 * MS,
  statusMessageTimeoutNs: 200 * MS,
  sendToStatusMessagePollRatio: 6,
  maxMessagesPerSend: 4,
  reResolutionCheckIntervalNs: SECOND,
  publicationConnectionTimeoutNs: 5 * SECOND,
  retransmitUnicastDelayNs: 0,
  retransmitUnicastLingerNs: 10 * MS,
  socketMulticastTtl: 0,
  wildcardPortRange: undefined,
  isUnicastConnected: true,
  senderCycleThresholdNs: 100 * MS,
  flowControl: {
    unicastRetransmitWindowMultiple: 16,
    multicastRetransmitWindowMultiple: 4,
    multicastStrategy: 'max',
    groupTag: -1n,
    groupMinSize: 0,
    receiverTimeoutNs: 5 * SECOND,
  },
};

/** The channel for `aeron:udp?endpoint=…`. */
export function udpChannel(overrides: Partial<UdpChannel> = {}): UdpChannel {
  const remote = ipv4(RECEIVER_ADDRESS, RECEIVER_PORT);
  const local = ipv4('0.0.0.0', 0);
  return {
    uri: `aeron:udp?endpoint=${RECEIVER_ADDRESS}:${RECEIVER_PORT}`,
    canonicalForm: `UDP-0.0.0.0:0-${RECEIVER_ADDRESS}:${RECEIVER_PORT}`,
    controlMode: 'none',
    isMulticast: false,
    hasExplicitEndpoint: true,
    hasExplicitControl: false,
    endpointText: `${RECEIVER_ADDRESS}:${RECEIVER_PORT}`,
    controlText: undefined,
    tag: undefined,
    remoteData: remote,
    localData: local,
    remoteControl: remote,
    localControl: local,
    interfaceAddress: undefined,
    interfaceName: undefined,
    multicastTtl: 0,
    socketReceiveBufferLength: 0,
    socketSendBufferLength: 0,
    receiverWindowLength: 0,
    groupTag: undefined,
    nakDelayNs: undefined,
    sendTimestampOffset: undefined,
    receiveTimestampOffset: undefined,
    ...overrides,
  };
}

/** A channel with `control-mode=manual` or `dynamic` on a fixed port. */
export function multiDestinationChannel(mode: 'manual' | 'dynamic' | 'response', port = 20200): UdpChannel {
  return udpChannel({
    uri: `aeron:udp?control-mode=${mode}|control=${SENDER_ADDRESS}:${port}`,
    controlMode: mode,
    hasExplicitEndpoint: false,
    hasExplicitControl: true,
    endpointText: undefined,
    remoteData: ipv4('0.0.0.0', 0),
    localControl: ipv4(SENDER_ADDRESS, port),
  });
}

/** A publication that the test controls, acting as both its publisher and the conductor. */
export class ManualPublication {
  readonly spec: SenderPublicationSpec;
  readonly log: LogBuffers;
  readonly state: SharedPublicationState;
  readonly #publisher: PublicationLog;
  readonly #values: AtomicBuffer;

  constructor(spec: SenderPublicationSpec, log: LogBuffers, state: SharedPublicationState, values: AtomicBuffer) {
    this.spec = spec;
    this.log = log;
    this.state = state;
    this.#values = values;
    this.#publisher = new PublicationLog(log);
    initExclusiveWriter(this.#publisher);
  }

  get senderPosition(): number {
    return this.#counter(this.spec.senderPositionCounterId);
  }
  get senderLimit(): number {
    return this.#counter(this.spec.senderLimitCounterId);
  }
  get backPressureEvents(): number {
    return this.#counter(this.spec.senderBackPressureCounterId);
  }
  get naksReceived(): number {
    return this.#counter(this.spec.senderNaksReceivedCounterId);
  }
  get flowControlReceivers(): number {
    return this.#counter(this.spec.flowControlReceiversCounterId);
  }

  /** Publishes a message of `length` bytes, each set to `fill`. @returns the new position. */
  publish(length: number, fill = 0xaa): number {
    for (;;) {
      const position = appendMessageExclusive(this.#publisher, new Uint8Array(length).fill(fill), 0, length, undefined);
      if (position > 0) {
        return position;
      }
    }
  }

  #counter(counterId: number): number {
    return new AtomicCounter(this.#values, counterId).get();
  }
}

export interface SenderHarnessOptions {
  readonly seed?: number;
  readonly config?: Partial<SenderConfig>;
  readonly resources?: Partial<SenderResources>;
  readonly conductorCapacity?: number;
}

export class SenderHarness {
  readonly world: SimulatedWorld;
  readonly platform: SimulatedPlatform;
  readonly receiverPlatform: SimulatedPlatform;
  readonly commands = new ThreadLocalQueue<SenderCommand>();
  readonly responses: ThreadLocalQueue<ConductorCommand>;
  readonly values = new AtomicBuffer(new SharedArrayBuffer(COUNTER_COUNT * COUNTER_LENGTH));
  readonly stateMemory = createStateMemory(STATE_SLOT_COUNT);
  readonly sender: Sender;
  readonly peers: ReceiverPeer[] = [];
  /** Commands from the sender to the conductor. `take` removes them. */
  readonly conductorCommands: ConductorCommand[] = [];
  /** Whether the fake conductor drains its command queue. If false, the queue fills up. */
  isConductorAwake = true;
  #publicationCount = 0;

  constructor({ seed = 1, config = {}, resources = {}, conductorCapacity = 1024 }: SenderHarnessOptions = {}) {
    this.world = new SimulatedWorld(seed);
    this.world.host('sender', { addresses: [SENDER_ADDRESS] });
    this.world.host('receiver', { addresses: [RECEIVER_ADDRESS, '10.0.0.3', '10.0.0.4'] });
    this.platform = this.world.platform('sender');
    this.receiverPlatform = this.world.platform('receiver');
    this.responses = new ThreadLocalQueue<ConductorCommand>(conductorCapacity);
    this.platform.files.createDirectories('/dev/shm/aeron/publications');
    this.sender = new Sender({
      clock: this.platform.clock,
      datagrams: this.platform.datagrams,
      mapper: this.platform.mapper,
      randomInt32: () => this.platform.host.randomInt32(),
      inbox: this.commands,
      conductor: this.responses,
      config: { ...SENDER_CONFIG, ...config },
      counterValues: this.values,
      stateMemory: this.stateMemory,
      ...resources,
    });
    this.sender.onStart();
  }

  /** Runs duty cycles of the sender and advances virtual time between them. @returns the total amount of work. */
  run(durationNs: number, stepNs = MS): number {
    let work = 0;
    for (let elapsedNs = 0; elapsedNs < durationNs; elapsedNs += stepNs) {
      this.world.step(stepNs);
      work += this.pass();
    }
    return work;
  }

  /** Runs one duty cycle of the sender. Time does not advance. */
  pass(): number {
    const work = this.sender.doWork();
    for (const peer of this.peers) {
      peer.poll();
    }
    if (this.isConductorAwake) {
      this.responses.drain((command) => this.conductorCommands.push(command), 100);
    }
    return work;
  }

  command(command: SenderCommand): void {
    this.commands.offer(command);
    this.pass();
  }

  /** Opens an endpoint. @returns its local address. */
  open(channel: UdpChannel = udpChannel(), endpointId = ENDPOINT_ID, socketSendBufferLength = 0): SocketAddress {
    this.command({
      kind: 'open-send-endpoint',
      endpointId,
      channel,
      destinationsCounterId: channel.controlMode === 'none' ? -1 : DESTINATIONS_COUNTER_ID,
      socketSendBufferLength,
      socketReceiveBufferLength: 0,
    });
    this.run(MS, MS / 4);
    const opened = this.take('endpoint-opened')[0];
    if (opened === undefined) {
      throw new Error(`endpoint did not open: ${JSON.stringify(this.conductorCommands)}`);
    }
    return opened.localAddress;
  }

  /** Adds a fake receiver that sends its frames to the address `sender`. */
  peer(sender: SocketAddress, bind = ipv4(RECEIVER_ADDRESS, RECEIVER_PORT), group?: SocketAddress): ReceiverPeer {
    const address = sender.address === '0.0.0.0' ? ipv4(SENDER_ADDRESS, sender.port) : sender;
    const peer = new ReceiverPeer(this.receiverPlatform, bind, address, group);
    this.peers.push(peer);
    this.run(MS, MS / 4);
    return peer;
  }

  /** Creates a publication with its log, as the conductor does, but does not add it to the sender. */
  create(overrides: Partial<SenderPublicationSpec> = {}, start = { termCount: 0, termOffset: 0 }): ManualPublication {
    const index = this.#publicationCount++;
    const counterId = FIRST_COUNTER_ID + index * COUNTERS_PER_PUBLICATION;
    const registrationId = overrides.registrationId ?? 500 + index;
    const termId = (INITIAL_TERM_ID + start.termCount) | 0;
    const spec: SenderPublicationSpec = {
      ...DEFAULT_PUBLICATION_PARAMS,
      registrationId,
      endpointId: ENDPOINT_ID,
      channel: 'aeron:udp?endpoint=receiver:20121',
      streamId: STREAM_ID,
      sessionId: SESSION_ID + index,
      initialTermId: INITIAL_TERM_ID,
      mtuLength: MTU_LENGTH,
      logPath: `/dev/shm/aeron/publications/${registrationId}.logbuffer`,
      stateIndex: index,
      senderPositionCounterId: counterId,
      senderLimitCounterId: counterId + 1,
      senderBackPressureCounterId: counterId + 2,
      senderNaksReceivedCounterId: counterId + 3,
      flowControlReceiversCounterId: counterId + 4,
      flowControl: undefined,
      isMulticastSemantics: false,
      followsPath: false,
      ...overrides,
    };
    const { sessionId, streamId } = spec;
    const stream = { registrationId, sessionId, streamId, isExclusive: true, params: spec };
    const position = { initialTermId: INITIAL_TERM_ID, termId, termOffset: start.termOffset };
    const log = createLog(this.platform.mapper, spec.logPath, ipcLogParameters({ ...stream, start: position }, 4096));
    const startPosition = start.termCount * TERM_LENGTH + start.termOffset;
    new AtomicCounter(this.values, spec.senderPositionCounterId).set(startPosition);
    new AtomicCounter(this.values, spec.senderLimitCounterId).set(startPosition);
    const state = new SharedPublicationState(stateSlot(this.stateMemory, spec.stateIndex));
    return new ManualPublication(spec, log, state, this.values);
  }

  /** Creates a publication and adds it to the sender. */
  add(overrides: Partial<SenderPublicationSpec> = {}, start = { termCount: 0, termOffset: 0 }): ManualPublication {
    const publication = this.create(overrides, start);
    this.command({ kind: 'add-publication', publication: publication.spec });
    return publication;
  }

  system(name: SystemCounterName): number {
    return new AtomicCounter(this.values, SystemCounterId[name]).get();
  }

  counter(counterId: number): number {
    return new AtomicCounter(this.values, counterId).get();
  }

  /** Removes and returns the commands of one kind. */
  take<Kind extends ConductorCommand['kind']>(kind: Kind): Extract<ConductorCommand, { kind: Kind }>[] {
    const isOfKind = (command: ConductorCommand): command is Extract<ConductorCommand, { kind: Kind }> =>
      command.kind === kind;
    const taken = this.conductorCommands.filter(isOfKind);
    this.conductorCommands.splice(
      0,
      this.conductorCommands.length,
      ...this.conductorCommands.filter((command) => !isOfKind(command)),
    );
    return taken;
  }
}
