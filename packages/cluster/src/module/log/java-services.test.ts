// SPDX-License-Identifier: Apache-2.0
/** The module's side alone, against scripted services. tests/interop/cluster/stalled-service.test.ts has real ones. */
import { DRIVER_COUNTERS, StreamCounterKeyFlyweight } from '@aeron/codecs/internal';
import { AgentTerminationError, AtomicBuffer, CountersManager, type Task } from '@aeron/core/internal';
import { MODULE_STATES } from '../../consensus/states.ts';
import { JavaServices } from './java-services.ts';
import type { LogDependencies } from './log-dependencies.ts';

const CLIENT_IDS = [11, 12] as const;
const STREAM_ID = 100;
const JOIN_TIMEOUT_NS = 5e9;

class Member {
  nowNs = 1e9;
  commitPosition = 0;
  moduleState: number = MODULE_STATES.ACTIVE;
  replayError = new Error('the archive is away');
  /** What the module has asked of its services, its archive and its rules. */
  readonly actions: unknown[] = [];
  readonly errors: unknown[] = [];
  readonly acks: { logPosition: number; relevantIds: number[] }[] = [];
  readonly counters = new CountersManager(AtomicBuffer.allocate(16 * 512), AtomicBuffer.allocate(16 * 128), {
    epochClock: { epochMs: () => 0 },
  });
  readonly services = new JavaServices(() => this.#dependencies as unknown as LogDependencies, CLIENT_IDS);
  #registrationId = 0;
  readonly #dependencies = {
    aeron: { countersReader: this.counters },
    config: { serviceJoinTimeoutNs: JOIN_TIMEOUT_NS, replayChannel: 'aeron:ipc', replayStreamId: 103 },
    counters: { commitPosition: { get: () => this.commitPosition }, moduleState: { get: () => this.moduleState } },
    platform: { clock: { nanoTime: () => this.nowNs } },
    recording: { recordingId: 1 },
    archive: {
      request: (_: string, { position, length }: Record<string, number>) => {
        this.actions.push(['replay', position, length]);
        throw this.replayError;
      },
    },
    serviceAcks: { take: () => this.acks.shift(), abandon: () => this.actions.push('abandon') },
    serviceLink: {
      send: (name: string, { logPosition }: Record<string, number>) => this.actions.push([name, logPosition]),
      post: (name: string, { logPosition }: Record<string, number>) => this.actions.push([name, logPosition]),
    },
    submit: (input: unknown) => this.actions.push(input),
    onError: (error: unknown) => this.errors.push(error),
  };

  /** Allocates the subscriber position of a service's image. */
  addImage(clientId: number, sessionId: number, streamId = STREAM_ID): number {
    const id = this.counters.allocate('sub-pos', DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId, (key) => {
      Object.assign(new StreamCounterKeyFlyweight().wrap(key, 0), { sessionId, streamId });
    });
    this.counters.setCounterOwnerId(id, clientId);
    this.counters.setCounterRegistrationId(id, ++this.#registrationId);
    return id;
  }

  startJoin(sessionId: number, position: number): Task<void> {
    return this.services.join({ sessionId, streamId: STREAM_ID, position, role: 'FOLLOWER' } as never);
  }

  /** Runs some duty cycles. @returns what the module did in them. */
  run(join?: Task<void>): unknown[] {
    for (let i = 0; i < 3; i++) {
      join?.next();
      this.services.poll();
    }
    return this.actions.splice(0);
  }

  /** Both services join a log at 0, which is then committed up to 640. @returns their counters. */
  joinFirstLog(): [number, number] {
    const ids = CLIENT_IDS.map((clientId) => this.addImage(clientId, 1));
    this.acks.push({ logPosition: 0, relevantIds: [-1, -1] });
    expect(this.run(this.startJoin(1, 0))).toEqual([['JoinLog', 0]]);
    this.commitPosition = 640;
    return ids as [number, number];
  }

  /** Both services lose their image at these positions. */
  cutOff(...positions: [number, number]): void {
    for (const [index, id] of this.joinFirstLog().entries()) {
      this.counters.setCounterValue(id, positions[index] as number);
      this.counters.free(id);
    }
  }
}

const ASK = ['RequestServiceAck', 0];
let member: Member;
beforeEach(() => {
  member = new Member();
});

it('requests the next log only when every service has read the previous one', () => {
  expect(member.services.isJoining).toBe(false);
  const [first, second] = member.joinFirstLog();
  const join = member.startJoin(2, 640);
  member.counters.setCounterValue(first, 640);
  member.counters.setCounterValue(second, 608);
  expect([member.run(join), member.services.isJoining]).toEqual([[], false]);
  member.counters.setCounterValue(second, 640);
  expect([member.run(join), member.services.isJoining]).toEqual([[['JoinLog', 640]], true]);
  member.acks.push({ logPosition: 640, relevantIds: [-1, -1] });
  expect([member.run(join), member.services.isJoining]).toEqual([[], false]);
});

it("watches each service's newest image of that log, and no other", () => {
  const older = member.addImage(CLIENT_IDS[0], 1);
  const images = CLIENT_IDS.map((clientId) => member.addImage(clientId, 1));
  const others = [member.addImage(CLIENT_IDS[0], 2), member.addImage(CLIENT_IDS[0], 1, 101), member.addImage(13, 1)];
  member.acks.push({ logPosition: 0, relevantIds: [-1, -1] });
  member.run(member.startJoin(1, 0));
  const join = member.startJoin(2, 640);
  for (const id of [older, ...others, images[1] as number]) {
    member.counters.setCounterValue(id, 640);
  }
  expect(member.run(join)).toEqual([]);
  member.counters.setCounterValue(images[0] as number, 640);
  expect(member.run(join)).toEqual([['JoinLog', 640]]);
});

it('does not take the value of a counter that the driver has reused', () => {
  for (const id of member.joinFirstLog()) {
    member.counters.setCounterRegistrationId(id, 99);
    member.counters.setCounterValue(id, 640);
  }
  expect(member.run(member.startJoin(2, 640))).toEqual([ASK]);
});

it('stops if the services do not join in time, and only then', () => {
  member.joinFirstLog();
  member.nowNs += JOIN_TIMEOUT_NS;
  member.run();
  member.run(member.startJoin(2, 0));
  member.nowNs += JOIN_TIMEOUT_NS - 1;
  member.run();
  member.nowNs++;
  expect(() => member.run()).toThrow(AgentTerminationError);
});

describe('services that have lost their image', () => {
  it('are left alone until a join or a snapshot waits for them', () => {
    member.cutOff(64, 64);
    const cancelled = member.startJoin(2, 640);
    cancelled.next();
    cancelled.return();
    expect(member.run()).toEqual([]);
    member.moduleState = MODULE_STATES.SNAPSHOT;
    expect(member.run()).toEqual([ASK]);
    member.services.close();
    expect(member.actions).toEqual(['abandon']);
  });

  it('are left alone while another one still reads, or if they have read everything', () => {
    const [first, second] = member.joinFirstLog();
    member.moduleState = MODULE_STATES.SNAPSHOT;
    member.counters.free(first);
    expect(member.run()).toEqual([]);
    member.counters.setCounterValue(second, 640);
    expect(member.run()).toEqual([ASK]);

    member = new Member();
    member.cutOff(640, 640);
    member.moduleState = MODULE_STATES.SNAPSHOT;
    expect(member.run()).toEqual([]);
  });

  it('need no replay if their last batch has reached the end', () => {
    member.cutOff(64, 128);
    const join = member.startJoin(2, 640);
    expect(member.run(join)).toEqual([ASK]);
    member.acks.push({ logPosition: 640, relevantIds: [-1, -1] });
    expect(member.run(join)).toEqual([['JoinLog', 640]]);
  });

  it.each([
    [96, 96],
    [32, 64],
  ])('get a replay from the slowest one, which acknowledges %i', (acknowledged, from) => {
    member.cutOff(128, 64);
    member.acks.push({ logPosition: 32, relevantIds: [5, -1] }, { logPosition: acknowledged, relevantIds: [-1, -1] });
    const snapshot = { type: 'servicesAcknowledged', logPosition: 32, snapshotRecordingIds: [5, -1] };
    expect(member.run(member.startJoin(2, 640))).toEqual([ASK, snapshot, ['replay', from, 640 - from]]);
  });

  it('get another attempt a second after a replay has failed, and no log meanwhile', () => {
    member.cutOff(64, 64);
    member.acks.push({ logPosition: 64, relevantIds: [-1, -1] });
    member.run(member.startJoin(2, 640));
    member.nowNs += 1e9 - 1;
    expect([member.run(member.startJoin(2, 64)), member.errors]).toEqual([[], [member.replayError]]);
    member.nowNs++;
    expect(member.run()).toEqual([ASK]);
  });

  it('get no further attempt if the member is ending', () => {
    member.cutOff(64, 64);
    member.replayError = new AgentTerminationError('the archive has stopped');
    member.acks.push({ logPosition: 64, relevantIds: [-1, -1] });
    expect(() => member.run(member.startJoin(2, 640))).toThrow(member.replayError);
  });
});
