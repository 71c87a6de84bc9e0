// SPDX-License-Identifier: Apache-2.0
/** A receiver in a simulated world, with a small stand-in as the conductor and a plain socket as the sender. */

import {
  computePosition,
  type LogBuffers,
  LogBufferType,
  SystemCounterId,
  type SystemCounterName,
} from '@aeron/codecs/internal';
import { createLog } from '@aeron/codecs/testing/test-log';
import { AtomicBuffer, AtomicCounter, type SocketAddress, ThreadLocalQueue } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import type { UdpChannel } from '../channels/udp-channel.ts';
import { ipcLogParameters } from '../conductor/log-parameters.ts';
import type { ReceiverConfig } from '../config/agent-configs.ts';
import { Receiver } from '../receiver/receiver.ts';
import type { ConductorCommand, ReceiverCommand, ReceiverImageSpec } from '../shared/agent-commands.ts';
import type { ReceiverResources } from '../shared/network-resources.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { createStateMemory, stateSlot } from '../shared/state-table.ts';
import { DEFAULT_PUBLICATION_PARAMS, TERM_LENGTH } from './ipc-log.ts';
import { ipv4, MS, SECOND } from './receiver-peer.ts';
import { udpChannel } from './sender-harness.ts';
import { RECEIVER_ID, SENDER_PORT, SenderPeer, STREAM_ID } from './sender-peer.ts';

export * from './sender-peer.ts';
export { ipv4, MS, SECOND, TERM_LENGTH, udpChannel };

export const ENDPOINT_ID = 77;
export const WINDOW_LENGTH = TERM_LENGTH / 4;

const COUNTER_COUNT = 512;
const COUNTER_LENGTH = 128;
const STATE_SLOT_COUNT = 128;
/** The first counter id of the first image. Each image uses three consecutive ids. */
const FIRST_COUNTER_ID = 60;
const COUNTERS_PER_IMAGE = 3;
const PAGE_SIZE = 4096;

const RECEIVER_CONFIG: ReceiverConfig = {
  timerSlackNs: 20 * MS,
  statusMessageTimeoutNs: 200 * MS,
  imageLivenessTimeoutNs: 10 * SECOND,
  streamSessionLimit: 0x7fffffff,
  reResolutionCheckIntervalNs: SECOND,
  receiverGroupTag: undefined,
  socketMulticastTtl: 0,
  wildcardPortRange: undefined,
  receiverIoVectorCapacity: 4,
  filePageSize: PAGE_SIZE,
  receiverCycleThresholdNs: 100 * MS,
};

/** An image that the fake conductor created in response to `create-image`. */
export interface CreatedImage {
  readonly spec: ReceiverImageSpec;
  readonly log: LogBuffers;
  readonly state: SharedImageState;
  readonly hwmPosition: AtomicCounter;
  readonly rebuildPosition: AtomicCounter;
  readonly naksSent: AtomicCounter;
}

export interface ReceiverHarnessOptions {
  readonly seed?: number;
  readonly config?: Partial<ReceiverConfig>;
  readonly resources?: Partial<ReceiverResources>;
}

export class ReceiverHarness {
  readonly world: SimulatedWorld;
  readonly senderPlatform: SimulatedPlatform;
  readonly platform: SimulatedPlatform;
  readonly receiver: Receiver;
  readonly inbox = new ThreadLocalQueue<ReceiverCommand>();
  readonly conductor = new ThreadLocalQueue<ConductorCommand>();
  readonly values = AtomicBuffer.allocate(COUNTER_COUNT * COUNTER_LENGTH);
  readonly stateMemory = createStateMemory(STATE_SLOT_COUNT);
  readonly peer: SenderPeer;
  readonly peers: SenderPeer[] = [];
  /** Commands from the receiver to the conductor. `take` removes them. */
  readonly conductorCommands: ConductorCommand[] = [];
  readonly images: CreatedImage[] = [];
  /** The options with which the fake conductor creates images. If undefined, no images are created. */
  imageOptions: Partial<ReceiverImageSpec> | undefined = {};
  #imageCount = 0;

  constructor(options: ReceiverHarnessOptions = {}) {
    this.world = new SimulatedWorld(options.seed ?? 1);
    this.senderPlatform = this.world.platform('sender');
    this.platform = this.world.platform('receiver');
    this.platform.files.createDirectories('/logs');
    this.receiver = new Receiver({
      clock: this.platform.clock,
      datagrams: this.platform.datagrams,
      mapper: this.platform.mapper,
      inbox: this.inbox,
      conductor: this.conductor,
      config: { ...RECEIVER_CONFIG, ...options.config },
      counterValues: this.values,
      stateMemory: this.stateMemory,
      ...options.resources,
    });
    this.receiver.onStart();
    this.peer = this.addPeer(SENDER_PORT);
  }

  /** A receiver with an open endpoint and a subscription to all sessions of the stream. */
  static subscribed(options: ReceiverHarnessOptions = {}, channel: UdpChannel = udpChannel()): ReceiverHarness {
    const harness = new ReceiverHarness(options);
    harness.open(channel);
    harness.addInterest();
    harness.run(2 * MS);
    harness.take('endpoint-opened');
    return harness;
  }

  /** Like `subscribed`, but also creates an image and waits until it has sent its first status message. */
  static connected(options: ReceiverHarnessOptions = {}, channel: UdpChannel = udpChannel()): ReceiverHarness {
    const harness = ReceiverHarness.subscribed(options, channel);
    harness.connect();
    return harness;
  }

  addPeer(port: number, target?: SocketAddress): SenderPeer {
    const peer = new SenderPeer(this.senderPlatform, port, target);
    this.peers.push(peer);
    return peer;
  }

  connect(): void {
    this.peer.setup();
    this.run(5 * MS);
    this.peer.take();
  }

  get image(): CreatedImage {
    const image = this.images.at(-1);
    if (image === undefined) {
      throw new Error('no image was created');
    }
    return image;
  }

  open(channel: UdpChannel = udpChannel(), endpointId = ENDPOINT_ID): void {
    this.command({
      kind: 'open-receive-endpoint',
      endpointId,
      channel,
      receiverId: RECEIVER_ID,
      socketSendBufferLength: 0,
      socketReceiveBufferLength: 1024 * 1024,
    });
  }

  addInterest(sessionId?: number, streamId = STREAM_ID): void {
    this.command({ kind: 'add-interest', endpointId: ENDPOINT_ID, streamId, sessionId });
  }

  removeInterest(sessionId?: number, streamId = STREAM_ID): void {
    this.command({ kind: 'remove-interest', endpointId: ENDPOINT_ID, streamId, sessionId });
  }

  command(command: ReceiverCommand): void {
    if (!this.inbox.offer(command)) {
      throw new Error('the queue of the receiver is full');
    }
  }

  /** Advances time, with a duty cycle every 100 us, or every ms for longer periods. */
  run(durationNs: number, stepNs = durationNs < 100 * MS ? 100_000 : 1 * MS): void {
    for (const endNs = this.world.nowNs + durationNs; this.world.nowNs < endNs;) {
      this.world.step(stepNs);
      this.work();
    }
  }

  /** One duty cycle of all agents. Time does not advance. */
  work(): number {
    const workCount = this.receiver.doWork();
    this.conductor.drain((command) => {
      this.conductorCommands.push(command);
      if (command.kind === 'create-image' && this.imageOptions !== undefined) {
        this.makeImage(command, this.imageOptions);
      }
    }, Number.MAX_SAFE_INTEGER);
    for (const peer of this.peers) {
      peer.poll();
    }
    return workCount;
  }

  /** Removes and returns the receiver's commands of this kind. */
  take<K extends ConductorCommand['kind']>(kind: K): Extract<ConductorCommand, { kind: K }>[] {
    const isWanted = (command: ConductorCommand): command is Extract<ConductorCommand, { kind: K }> =>
      command.kind === kind;
    const taken = this.conductorCommands.filter(isWanted);
    this.conductorCommands.splice(
      0,
      this.conductorCommands.length,
      ...this.conductorCommands.filter((command) => !isWanted(command)),
    );
    return taken;
  }

  counter(name: SystemCounterName): number {
    return new AtomicCounter(this.values, SystemCounterId[name]).get();
  }

  /** Creates an image's log, counters and shared state, as the conductor does, but without its checks. */
  makeImage(
    created: Extract<ConductorCommand, { kind: 'create-image' }>,
    options: Partial<ReceiverImageSpec> = {},
  ): CreatedImage {
    const index = this.#imageCount++;
    const correlationId = 1000 + index;
    const { streamId, sessionId, initialTermId, activeTermId, termOffset, termLength, mtuLength } = created;
    const logPath = `/logs/${correlationId}.logbuffer`;
    const log = createLog(this.platform.mapper, logPath, {
      ...ipcLogParameters(
        {
          params: { ...DEFAULT_PUBLICATION_PARAMS, termLength, mtuLength },
          streamId,
          sessionId,
          isExclusive: false,
          registrationId: correlationId,
          start: { initialTermId, termId: activeTermId, termOffset },
        },
        PAGE_SIZE,
      ),
      type: LogBufferType.PUBLICATION_IMAGE,
    });
    const [hwmCounterId, rebuildPositionCounterId, naksSentCounterId] = [0, 1, 2].map(
      (i) => FIRST_COUNTER_ID + index * COUNTERS_PER_IMAGE + i,
    ) as [number, number, number];
    const spec: ReceiverImageSpec = {
      ...created,
      correlationId,
      logPath,
      stateIndex: index,
      hwmCounterId,
      rebuildPositionCounterId,
      naksSentCounterId,
      isReliable: true,
      initialWindowLength: WINDOW_LENGTH,
      maxWindowLength: WINDOW_LENGTH,
      ...options,
    };
    const counter = (id: number): AtomicCounter => new AtomicCounter(this.values, id);
    const position = computePosition(activeTermId, termOffset, termLength, initialTermId);
    const image: CreatedImage = {
      spec,
      log,
      state: new SharedImageState(stateSlot(this.stateMemory, index)),
      hwmPosition: counter(hwmCounterId),
      rebuildPosition: counter(rebuildPositionCounterId),
      naksSent: counter(naksSentCounterId),
    };
    image.hwmPosition.set(position);
    image.rebuildPosition.set(position);
    this.images.push(image);
    this.command({ kind: 'add-image', image: spec });
    return image;
  }
}
