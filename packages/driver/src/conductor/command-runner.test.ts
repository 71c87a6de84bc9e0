// SPDX-License-Identifier: Apache-2.0

import { CommandId, ErrorCode, ErrorResponseFlyweight, PublicationMessageFlyweight } from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  BROADCAST_TRAILER_LENGTH,
  BroadcastReceiver,
  BroadcastTransmitter,
  CopyBroadcastReceiver,
  ManyToOneRingBuffer,
  RING_BUFFER_TRAILER_LENGTH,
} from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { NO_DRIVER_EVENTS } from '../status/driver-events.ts';
import { ClientProxy } from './client-proxy.ts';
import { CommandRunner } from './command-runner.ts';
import { commandHandlers } from './command-table.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { Steps } from './steps.ts';

function fixture() {
  const ring = new ManyToOneRingBuffer(AtomicBuffer.allocate(4096 + RING_BUFFER_TRAILER_LENGTH));
  const toClients = AtomicBuffer.allocate(1024 * 1024 + BROADCAST_TRAILER_LENGTH);
  const receiver = new CopyBroadcastReceiver(new BroadcastReceiver(toClients));
  const commands: Steps[] = [];
  const errors: Error[] = [];
  const state = { isBackPressured: false };
  const dependencies = {
    resources: { toDriver: ring },
    clientProxy: new ClientProxy(new BroadcastTransmitter(toClients), NO_DRIVER_EVENTS),
    events: NO_DRIVER_EVENTS,
    clock: { nanoTime: () => 0 },
    get isApplyingBackPressure() {
      return state.isBackPressured;
    },
    onError: (error: Error) => {
      errors.push(error);
    },
  } as Partial<ConductorDependencies> as ConductorDependencies;
  const handlers = {
    ...commandHandlers(),
    ADD_PUBLICATION: { flyweight: new PublicationMessageFlyweight(), run: () => commands.shift() },
  };
  const runner = new CommandRunner(dependencies, handlers);
  const send = (correlationId: number) => {
    const message = new PublicationMessageFlyweight().wrap(AtomicBuffer.allocate(64), 0);
    message.channel = 'aeron:ipc';
    message.correlationId = correlationId;
    ring.write(CommandId.ADD_PUBLICATION, message.buffer, 0, message.encodedLength);
  };
  const responses = () => {
    const found: { correlationId: number; errorCode: number; message: string }[] = [];
    const take = (_typeId: number, buffer: AtomicBuffer, offset: number) => {
      const response = new ErrorResponseFlyweight().wrap(buffer, offset);
      const { offendingCommandCorrelationId: correlationId, errorCode, message } = response;
      found.push({ correlationId, errorCode, message });
    };
    while (receiver.receive(take) > 0);
    return found;
  };
  return { responses, commands, errors, ring, runner, send, state };
}

/** A command that completes in the given step and logs what happens to it. */
function* steps(count: number, log: string[], failure?: Error): Steps {
  try {
    for (let step = 1; step <= count; step++) {
      log.push('step');
      if (failure !== undefined && step === count) {
        throw failure;
      }
      if (step < count) {
        yield;
      }
    }
  } finally {
    log.push('close');
  }
}

function* stuck(): Steps {
  try {
    yield;
  } finally {
    // biome-ignore lint/correctness/noUnsafeFinally: tests an error while closing
    throw new Error('stuck');
  }
}

describe('CommandRunner', () => {
  it('completes and closes a command before it reads the next one', () => {
    const { commands, runner, send } = fixture();
    const log: string[] = [];
    commands.push(steps(3, log), steps(1, log));
    send(1);
    send(2);
    expect([1, 2, 3, 4, 5].map(() => runner.doWork())).toEqual([1, 0, 1, 2, 0]);
    expect(log).toEqual(['step', 'step', 'step', 'close', 'step', 'close']);
  });

  it('reads no commands while the queue of another agent is full', () => {
    const { commands, ring, runner, send, state } = fixture();
    const log: string[] = [];
    commands.push(steps(1, log));
    send(1);
    state.isBackPressured = true;
    expect(runner.doWork()).toBe(0);
    expect(ring.size).toBeGreaterThan(0);
    state.isBackPressured = false;
    runner.doWork();
    expect(log).toEqual(['step', 'close']);
    expect(ring.size).toBe(0);
  });

  it('replies to a failed command, reports the error, and continues', () => {
    const { responses, commands, errors, runner, send } = fixture();
    const log: string[] = [];
    commands.push(steps(2, log, new TypeError('what now')), steps(1, log));
    send(1);
    send(2);
    for (let i = 0; i < 4; i++) {
      runner.doWork();
    }
    expect(responses()).toEqual([
      { correlationId: 1, errorCode: ErrorCode.GENERIC_ERROR, message: '(-11) generic error: TypeError: what now' },
    ]);
    expect(errors.map((error) => error.message)).toEqual(['what now']);
    expect(log).toEqual(['step', 'step', 'close', 'step', 'close']);
  });

  it('does not report errors after which clients retry', () => {
    const { responses, commands, errors, runner, send } = fixture();
    const transient = new ControlProtocolError(ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, 'closing');
    commands.push(steps(1, [], transient));
    send(1);
    runner.doWork();
    expect(responses()).toEqual([{ correlationId: 1, errorCode: 10, message: 'closing' }]);
    expect(errors).toEqual([]);
  });

  it('has an error code for a full disk, also if that is the cause of the error', () => {
    const { responses, commands, runner, send } = fixture();
    const cause = Object.assign(new Error('ENOSPC: no space left'), { code: 'ENOSPC' });
    commands.push(steps(1, [], new Error('could not create', { cause })));
    send(1);
    runner.doWork();
    expect(responses()).toEqual([
      { correlationId: 1, errorCode: ErrorCode.STORAGE_SPACE, message: 'could not create' },
    ]);
  });

  it('truncates a message that is too long for an event', () => {
    const { responses, commands, runner, send } = fixture();
    commands.push(steps(1, [], new Error('x'.repeat(100_000))));
    send(1);
    runner.doWork();
    const [response] = responses();
    expect(response?.correlationId).toBe(1);
    expect(response?.message).toMatch(/^\(-11\) generic error: Error: x{10000}x*$/);
    expect(response?.message.length).toBeLessThan(100_000);
  });

  it('abandons the command in progress when it closes', () => {
    const { commands, runner, send } = fixture();
    const log: string[] = [];
    commands.push(steps(9, log));
    send(1);
    runner.doWork();
    runner.close();
    runner.doWork();
    expect(log).toEqual(['step', 'close']);
  });

  it('survives a command that fails to close', () => {
    const { commands, errors, runner, send } = fixture();
    commands.push(stuck());
    send(1);
    runner.doWork();
    runner.close();
    expect(errors.map((error) => error.message)).toEqual(['stuck']);
    expect(runner.doWork()).toBe(0);
  });
});
