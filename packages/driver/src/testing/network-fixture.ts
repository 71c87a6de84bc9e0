// SPDX-License-Identifier: Apache-2.0
/**
 * Network publications and subscriptions of one client, driven by a test: it reports SETUP frames like the receiver,
 * writes packets to logs, and stores the positions of subscribers. For tests.
 */
import { computeTermIdFromPosition, indexByPosition, type LogBuffers, wrapTerms } from '@aeron/codecs/internal';
import { AtomicCounter, type SocketAddress } from '@aeron/core/internal';
import type { DriverOptions } from '../config/driver-config.ts';
import type { ReceiverImageSpec, SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SharedImageState } from '../shared/shared-image-state.ts';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { ConductorHarness, onlyEvent, type ReceivedEvent } from './conductor-harness.ts';
import type { ManualAgents } from './manual-agents.ts';

export const CLIENT = 500;
export const STREAM = 1001;
export const SESSION = 77;
export const TERM_LENGTH = 64 * 1024;
export const ENDPOINT = 'aeron:udp?endpoint=127.0.0.1:40123';
const SOURCE: SocketAddress = { family: 'IPv4', address: '10.0.0.9', port: 5555 };

const HEADER_LENGTH = 32;
const DATA_FRAME = 1;
const FIRST_NON_SYSTEM_COUNTER_ID = 46;

/** A publication, and the sender's part of it. */
export interface FixturePublication {
  readonly correlationId: number;
  readonly registrationId: number;
  readonly sessionId: number;
  readonly publicationLimitCounterId: number;
  readonly channelStatusCounterId: number;
  readonly logFileName: string;
  readonly log: LogBuffers;
  readonly spec: SenderPublicationSpec;
  readonly state: SharedPublicationState;
  readonly senderPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
}

export interface FixtureSubscription {
  readonly registrationId: number;
  readonly endpointId: number;
  readonly channelStatusCounterId: number;
}

/** An image, and the receiver's part of it. */
export interface FixtureImage {
  readonly spec: ReceiverImageSpec;
  readonly state: SharedImageState;
  readonly log: LogBuffers;
  readonly hwmPosition: AtomicCounter;
  readonly rebuildPosition: AtomicCounter;
  /** The position counters of the subscribers, in the order of their ON_AVAILABLE_IMAGE events. */
  readonly positions: readonly AtomicCounter[];
}

/** Fields of a SETUP frame that tests can set. */
export interface Setup {
  readonly streamId: number;
  readonly sessionId: number;
  readonly initialTermId: number;
  readonly activeTermId: number;
  readonly termOffset: number;
  readonly termLength: number;
  readonly mtuLength: number;
  readonly setupFlags: number;
}

const SETUP: Setup = {
  streamId: STREAM,
  sessionId: SESSION,
  initialTermId: 10,
  activeTermId: 10,
  termOffset: 0,
  termLength: TERM_LENGTH,
  mtuLength: 1408,
  setupFlags: 0,
};

export class NetworkFixture {
  readonly driver: ConductorHarness;
  readonly agents: ManualAgents;

  constructor(options: DriverOptions = {}, counterCount = 512) {
    this.driver = new ConductorHarness({
      options: { publicationTermBufferLength: '64k', timerIntervalNs: '100ms', ...options },
      counterCount,
    });
    this.agents = this.driver.agents;
  }

  get errors(): readonly string[] {
    return this.driver.errors.map(({ message }) => message);
  }

  get nowNs(): number {
    return this.driver.platform.clock.nanoTime();
  }

  /** Adds a publication. @returns the resulting events. */
  addPublication(channel = ENDPOINT, fields: Record<string, unknown> = {}): ReceivedEvent[] {
    return this.driver.run('ADD_PUBLICATION', { clientId: CLIENT, streamId: STREAM, channel, ...fields });
  }

  addExclusivePublication(channel = ENDPOINT, fields: Record<string, unknown> = {}): ReceivedEvent[] {
    return this.driver.run('ADD_EXCLUSIVE_PUBLICATION', { clientId: CLIENT, streamId: STREAM, channel, ...fields });
  }

  addSubscription(channel = ENDPOINT, fields: Record<string, unknown> = {}): ReceivedEvent[] {
    const base = { clientId: CLIENT, registrationCorrelationId: -1, streamId: STREAM, channel };
    return this.driver.run('ADD_SUBSCRIPTION', { ...base, ...fields });
  }

  remove(kind: 'PUBLICATION' | 'SUBSCRIPTION', registrationId: number): ReceivedEvent[] {
    return this.driver.run(`REMOVE_${kind}`, { clientId: CLIENT, registrationId });
  }

  destination(
    command: 'ADD_DESTINATION' | 'REMOVE_DESTINATION' | 'ADD_RCV_DESTINATION' | 'REMOVE_RCV_DESTINATION',
    resourceRegistrationId: number,
    channel: string,
  ): ReceivedEvent[] {
    return this.driver.run(command, { clientId: CLIENT, resourceRegistrationId, channel });
  }

  /** Adds a publication. It must succeed. */
  publication(channel = ENDPOINT, fields: Record<string, unknown> = {}): FixturePublication {
    return this.#publicationOf(onlyEvent(this.addPublication(channel, fields), 'ON_PUBLICATION_READY'));
  }

  exclusivePublication(channel = ENDPOINT, fields: Record<string, unknown> = {}): FixturePublication {
    return this.#publicationOf(
      onlyEvent(this.addExclusivePublication(channel, fields), 'ON_EXCLUSIVE_PUBLICATION_READY'),
    );
  }

  /** Adds a subscription. It must succeed. */
  subscription(channel = ENDPOINT, fields: Record<string, unknown> = {}): FixtureSubscription {
    const event = onlyEvent(this.addSubscription(channel, fields), 'ON_SUBSCRIPTION_READY');
    return {
      registrationId: Number(event['correlationId']),
      channelStatusCounterId: Number(event['channelStatusCounterId']),
      endpointId: this.agents.of('open-receive-endpoint').at(-1)?.endpointId ?? -1,
    };
  }

  /** Reports a SETUP frame, like the receiver. @returns the resulting events. */
  setup(endpointId: number, setup: Partial<Setup> = {}): ReceivedEvent[] {
    this.agents.fromReceiver({
      kind: 'create-image',
      endpointId,
      transportIndex: 0,
      controlAddress: SOURCE,
      sourceAddress: SOURCE,
      identity: `address:${SOURCE.address}`,
      ...SETUP,
      ...setup,
    });
    this.driver.settle();
    return this.driver.events();
  }

  /** Reports a SETUP frame that must create an image. The image stays in state INIT. */
  image(endpointId: number, setup: Partial<Setup> = {}): FixtureImage {
    const available = this.setup(endpointId, setup).filter(({ name }) => name === 'ON_AVAILABLE_IMAGE');
    const spec = this.agents.last('add-image').image;
    return {
      spec,
      state: this.agents.imageState(spec.stateIndex),
      log: this.driver.mapLog(spec.logPath),
      hwmPosition: this.counter(spec.hwmCounterId),
      rebuildPosition: this.counter(spec.rebuildPositionCounterId),
      positions: available.map(({ fields }) => this.counter(Number(fields['subscriberPositionId']))),
    };
  }

  /** Creates an image in state ACTIVE, which has received packets. */
  activeImage(endpointId: number, setup: Partial<Setup> = {}): FixtureImage {
    const image = this.image(endpointId, setup);
    image.state.onPacket({ ns: this.nowNs });
    this.driver.settle();
    return image;
  }

  /** Writes a frame to the log of an image, like the receiver. @returns the position after the frame. */
  receive({ spec, log, state, hwmPosition }: FixtureImage, position: number, length = 1024): number {
    const file = this.driver.platform.mapper.map(log.path, { access: 'read-write' });
    const term = wrapTerms(file, spec.termLength)[indexByPosition(position, spec.termLength)];
    const offset = position % spec.termLength;
    term?.putUint16(offset + 6, DATA_FRAME);
    term?.putInt32(offset + 8, offset);
    term?.putInt32(offset + 20, computeTermIdFromPosition(position, spec.termLength, spec.initialTermId));
    term?.setMemory(offset + HEADER_LENGTH, length - HEADER_LENGTH, 0x55);
    term?.putInt32Release(offset, length);
    file.unmap();
    hwmPosition.proposeMaxRelease(position + length);
    state.onPacket({ ns: this.nowNs });
    return position + length;
  }

  /** Runs a few passes, for cases where the conductor stays busy because a command is pending. */
  passes(count = 20): void {
    for (let i = 0; i < count; i++) {
      this.driver.pass();
    }
  }

  /** Advances time in small steps, with passes in between. Clients stay alive. */
  elapse(durationMs: number, each: () => void = () => undefined): ReceivedEvent[] {
    const stepMs = 50;
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += stepMs) {
      this.driver.world.step(Math.min(stepMs, durationMs - elapsedMs) * 1_000_000);
      this.driver.keepAlive(CLIENT);
      each();
      this.driver.settle();
    }
    return this.driver.events();
  }

  counter(counterId: number): AtomicCounter {
    return new AtomicCounter(this.driver.counters.valuesBuffer, counterId);
  }

  /** Labels of all counters except system counters. */
  labels(): string[] {
    const labels: string[] = [];
    this.driver.counters.forEach((_value, counterId, label) => {
      if (counterId >= FIRST_NON_SYSTEM_COUNTER_ID) {
        labels.push(label);
      }
    });
    return labels;
  }

  labelsOf(typeId: number): string[] {
    const labels: string[] = [];
    this.driver.counters.forEachMetadata((_counterId, type, _key, label) => {
      if (type === typeId) {
        labels.push(label);
      }
    });
    return labels;
  }

  #publicationOf(event: Readonly<Record<string, unknown>>): FixturePublication {
    const fields = event as unknown as Omit<
      FixturePublication,
      'log' | 'spec' | 'state' | 'senderPosition' | 'publisherLimit'
    >;
    const { publication: spec } = this.agents
      .of('add-publication')
      .find(({ publication }) => publication.registrationId === fields.registrationId) ?? {
      publication: undefined,
    };
    if (spec === undefined) {
      throw new Error(`the sender got no command for the publication: registrationId=${fields.registrationId}`);
    }
    return {
      ...fields,
      spec,
      log: this.driver.mapLog(fields.logFileName),
      state: this.agents.publicationState(spec.stateIndex),
      senderPosition: this.counter(spec.senderPositionCounterId),
      publisherLimit: this.counter(fields.publicationLimitCounterId),
    };
  }
}

export function rejection(events: readonly ReceivedEvent[]): { errorCode: number; message: string } {
  const { errorCode, message } = onlyEvent(events, 'ON_ERROR') as { errorCode: number; message: string };
  return { errorCode, message };
}

export const eventNames = (events: readonly ReceivedEvent[]): string[] => events.map(({ name }) => name);
