// SPDX-License-Identifier: Apache-2.0
/**
 * Does slow work for the conductor: creates and deletes log buffer files, and resolves names. Each duty cycle executes
 * one command, advances the creation of one log file, and checks a limited number of deletions.
 */

import {
  type Agent,
  type AgentInbox,
  AgentOutbox,
  type AgentProxy,
  type CycleTime,
  type ErrorHandler,
  type FileSync,
  type Job,
  NS_PER_MS,
  Queue,
  type Schedule,
  toError,
} from '@aeron/core/internal';
import { AddressResolution } from '../channels/address-resolution.ts';
import { errorResponse } from '../channels/control-protocol-error.ts';
import type { NameResolverAgent } from '../channels/name-resolver.ts';
import { type UdpChannelDependencies, UdpChannelResolution } from '../channels/udp-channel-resolution.ts';
import type { LogId, NativeResourceCommand, NativeResourceResponse } from '../shared/agent-commands.ts';
import { COMMAND_DRAIN_LIMIT } from '../shared/agent-commands.ts';
import type { LogFileStore } from './log-file-store.ts';

type Command<K extends NativeResourceCommand['kind']> = Extract<NativeResourceCommand, { readonly kind: K }>;

export interface NativeResourceDependencies {
  readonly schedule: Schedule;
  /** How late the timers of the name resolver and of transport security may fire. */
  readonly timerSlackNs: number;
  readonly commands: AgentInbox<NativeResourceCommand>;
  readonly responses: AgentProxy<NativeResourceResponse>;
  readonly store: LogFileStore;
  readonly channels: UdpChannelDependencies & { readonly resolver: NameResolverAgent };
  /** Called when a log file could not be deleted, to count the failure. */
  readonly onFreeFail: () => void;
  readonly onError: ErrorHandler;
  /** Called in each duty cycle, to run the timers of transport security. */
  readonly onDutyCycle?: (() => void) | undefined;
}

interface PendingResolution {
  readonly requestId: number;
  readonly resolution: UdpChannelResolution | AddressResolution;
}

/** @source aeron-driver/NativeResourceAgent */
export class NativeResourceAgent implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  /** The agent's job. The job is woken by commands, and also by the socket of a name resolver. */
  readonly job: Job;
  readonly #dependencies: NativeResourceDependencies;
  readonly #maxDeletionsPerCycle: number;
  /** The file deletions that have not been confirmed yet, oldest first. */
  readonly #pendingDeletions = new Queue<{ readonly log: LogId; readonly deletion: FileSync }>();
  /** The pending log creations. They run sequentially, so that each one sees the actual free space. */
  readonly #pendingLogCreations = new Queue<Generator<void, void>>();
  /** The name resolutions in progress. Each one has a timeout. */
  #resolutions: PendingResolution[] = [];
  readonly #responses: AgentOutbox<NativeResourceResponse>;

  /**
   * @param freeLimit maximum number of retried deletions per duty cycle (property aeron.driver.resource.free.limit).
   */
  constructor(dependencies: NativeResourceDependencies, freeLimit: number, roleName: string) {
    this.#dependencies = dependencies;
    this.#responses = new AgentOutbox(dependencies.responses);
    this.#maxDeletionsPerCycle = freeLimit;
    this.roleName = roleName;
    this.schedule = dependencies.schedule;
    const needsWakeUps = dependencies.channels.resolver.hasOwnWork !== false;
    this.job = this.schedule.add({ doWork: (now) => this.#serve(now) }, { needsWakeUps });
    dependencies.commands.registerJob(this.job);
    this.#responses.registerRetryJob(this.job);
  }

  onStart(): void {
    this.#dependencies.store.prepare();
  }

  doWork(): number {
    return this.schedule.doWork();
  }

  #serve(now: CycleTime): number {
    const { commands, channels, onDutyCycle, timerSlackNs } = this.#dependencies;
    onDutyCycle?.();
    this.#responses.flush();
    const commandCount = commands.drain(this.#onCommand, COMMAND_DRAIN_LIMIT);
    const workCount =
      commandCount +
      channels.resolver.doWork() +
      this.#pollResolutions() +
      this.#stepCreation() +
      this.#retryDeletions();
    if (this.#pendingLogCreations.length > 0) {
      this.job.wake();
    }
    if (this.#pendingDeletions.length > 0 || this.#resolutions.length > 0) {
      this.job.poll();
    }
    if ((onDutyCycle !== undefined || this.job.needsWakeUps) && now.ns + NS_PER_MS < this.job.deadlineNs) {
      // If the name resolver has no socket, the timer only reloads keys, so it may fire later.
      this.job.wakeAt(now.ns + NS_PER_MS, this.job.needsWakeUps ? timerSlackNs : 2 * timerSlackNs);
    }
    return workCount;
  }

  /** Executes the remaining commands and retries all deletions, so that no files are left behind. */
  onClose(): void {
    while (this.#dependencies.commands.drain(this.#onCommand, COMMAND_DRAIN_LIMIT) > 0) {
      this.#responses.flush();
    }
    this.#pendingLogCreations.take()[0]?.return();
    for (const { log } of this.#pendingDeletions.take()) {
      this.#dependencies.store.delete(log);
    }
    this.#dependencies.channels.resolver.close();
  }

  readonly #onCommand = (command: NativeResourceCommand): void => {
    try {
      switch (command.kind) {
        case 'create-log':
          this.#pendingLogCreations.push(this.#createLog(command));
          break;
        case 'free-log':
          this.#freeLog(command.log);
          break;
        case 'resolve-channel':
        case 'resolve-address':
          this.#startResolution(command);
          break;
      }
    } catch (error) {
      this.#dependencies.onError(toError(error));
    }
  };

  #stepCreation(): number {
    if (this.#pendingLogCreations.length === 0) {
      return 0;
    }
    if (this.#pendingLogCreations.at(0)?.next().done) {
      this.#pendingLogCreations.shift();
    }
    return 1;
  }

  *#createLog(command: Command<'create-log'>): Generator<void, void> {
    const { requestId, log, termLength, isSparse } = command;
    try {
      yield* this.#dependencies.store.create(log, termLength, isSparse);
      this.#responses.send({ kind: 'done', requestId });
    } catch (error) {
      this.#responses.send({ kind: 'failed', requestId, ...errorResponse(error) });
    }
  }

  #startResolution(command: Command<'resolve-channel' | 'resolve-address'>): void {
    const { requestId } = command;
    const { channels } = this.#dependencies;
    try {
      const resolution =
        command.kind === 'resolve-channel'
          ? new UdpChannelResolution(command.uri, command.isDestination, channels)
          : new AddressResolution(command, channels.resolver);
      this.#resolutions.push({ requestId, resolution });
    } catch (error) {
      this.#responses.send({ kind: 'failed', requestId, ...errorResponse(error) });
    }
  }

  /** A field, because an inline closure would make `#pollResolutions` allocate a context object on every call. */
  readonly #isPending = (resolution: PendingResolution): boolean => !this.#stepResolution(resolution);

  #pollResolutions(): number {
    const countBefore = this.#resolutions.length;
    if (countBefore > 0) {
      this.#resolutions = this.#resolutions.filter(this.#isPending);
    }
    return countBefore - this.#resolutions.length;
  }

  /** Advances a name resolution, and sends the response once it has finished. @returns whether it has finished. */
  #stepResolution({ requestId, resolution }: PendingResolution): boolean {
    try {
      const result = resolution.step();
      if (result === 'pending') {
        return false;
      }
      this.#responses.send({ kind: 'done', requestId, result });
    } catch (error) {
      this.#responses.send({ kind: 'failed', requestId, ...errorResponse(error) });
    }
    return true;
  }

  #freeLog(log: LogId): void {
    this.#pendingDeletions.push({ log, deletion: this.#dependencies.store.startDelete(log) });
  }

  #retryDeletions(): number {
    const countBefore = this.#pendingDeletions.length;
    if (countBefore === 0) {
      return 0; // return early, because `splice` would allocate an array in each pass
    }
    for (const { log, deletion } of this.#pendingDeletions.take(this.#maxDeletionsPerCycle)) {
      // Also check whether the file exists, because `deletion.state` is updated only between event loop iterations.
      if (deletion.state === 'done' || !this.#dependencies.store.exists(log)) {
        continue;
      }
      if (deletion.state === 'failed') {
        this.#dependencies.onFreeFail();
        this.#freeLog(log);
      } else {
        this.#pendingDeletions.push({ log, deletion });
      }
    }
    return countBefore - this.#pendingDeletions.length;
  }
}
