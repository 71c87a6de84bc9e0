// SPDX-License-Identifier: Apache-2.0
/**
 * Runs all polls of one client on the event loop. It has one doorbell, one immediate and two timers, however much is
 * awaited. A turn only polls what was signalled, what is busy, and what has a producer that wakes nobody.
 */
import {
  type Duty,
  type Platform,
  Sleeper,
  type Topic,
  type WakeFile,
  type Watch,
  type WatchKind,
  WatchSet,
} from '@aeron/core/internal';
import { Alarm } from './alarm.ts';
import { Turns } from './turns.ts';

const TICK_MS = 1;

export type PollerPorts = Pick<Platform, 'clock' | 'scheduler'> & Partial<Pick<Platform, 'doorbells'>>;

export interface Poll extends Waiter {
  /** A no-op unless it is due. */
  run(): void;
}

export class Poller {
  readonly ports: PollerPorts;
  /** Undefined if the driver wakes nobody. */
  readonly file: WakeFile | undefined;
  /** Any event of the driver, any image, and the window of any publication that has refused an offer. */
  readonly anything: Interest;
  readonly turns: Turns;
  readonly #sleeper = new Sleeper();
  /** For each watch of the agent that runs the client: what moves it to the duty that it belongs to now. */
  readonly #agentRoutes = new Set<(changed: Interest) => void>();
  readonly #due: Poll[] = [];
  readonly #ticked = new Set<Poll>();
  readonly #turn: Alarm;
  readonly #tick: Alarm;
  #fallbackTimer: unknown;
  #isStarted = false;
  #isCollecting = false;
  #hasYielded = false;
  #holdCount = 0;

  constructor(ports: PollerPorts, file?: WakeFile) {
    const { scheduler } = ports;
    this.ports = ports;
    this.turns = new Turns(ports);
    this.file = file;
    this.anything = this.newInterest();
    this.#turn = new Alarm(scheduler, 0, () => this.#runTurn(false));
    this.#tick = new Alarm(scheduler, TICK_MS, () => this.#runTurn(true));
  }

  /** Claims the doorbell on first use. */
  get canBeWoken(): boolean {
    if (!this.#isStarted) {
      this.#start();
    }
    return this.#sleeper.doorbell !== undefined;
  }

  newInterest(): Interest {
    return new Interest(this, new WatchSet(this.#sleeper, this.ports.clock));
  }

  /** Makes a topic wake those who wait for `interest` or for anything, and the agent that runs the client. */
  watch(topic: Topic, kind: WatchKind, interest?: Interest): Watch {
    const own = interest?.watch(topic, kind);
    const common = this.anything.watch(topic, kind);
    const ofAgent = this.#watchForAgent(topic, kind, interest);
    return {
      want: () => {
        own?.want();
        common.want();
        ofAgent.want();
      },
      close: () => {
        own?.close();
        common.close();
        ofAgent.close();
      },
    };
  }

  /** For an interest whose duty has changed. */
  reroute(changed: Interest): void {
    for (const route of this.#agentRoutes) {
      route(changed);
    }
  }

  /** Runs a poll in the next turn of the event loop. */
  runSoon(poll: Poll, keepAlive: boolean): void {
    this.#due.push(poll);
    if (!this.#isCollecting) {
      this.#turn.set(keepAlive);
    }
  }

  removeFromTurn(poll: Poll): void {
    const index = this.#due.lastIndexOf(poll);
    if (index >= 0) {
      this.#due.splice(index, 1);
    }
    if (this.#due.length === 0 && this.#sleeper.fallAsleep()) {
      this.#turn.clear();
    }
  }

  /** Offers the core to other threads, once in a turn. Otherwise 100 spinning loops would give it away 100 times. */
  yieldCore(): void {
    if (!this.#hasYielded) {
      this.#hasYielded = true;
      this.ports.doorbells?.yieldCore();
    }
  }

  /** Makes the next turn keep the process alive. */
  holdTurn(): void {
    this.#turn.set(true);
  }

  /** Wakes a poll in a millisecond. */
  addToTick(poll: Poll, keepAlive: boolean): void {
    this.#ticked.add(poll);
    this.#tick.set(keepAlive);
  }

  removeFromTick(poll: Poll): void {
    if (this.#ticked.delete(poll) && this.#ticked.size === 0) {
      this.#tick.clear();
    }
  }

  /** Counts the sleeping polls that keep the process alive. */
  hold(change: 1 | -1): void {
    const wasHeld = this.#holdCount > 0;
    this.#holdCount += change;
    if (wasHeld !== this.#holdCount > 0) {
      this.#sleeper.doorbell?.holdProcess(!wasHeld);
    }
  }

  /** Releases the doorbell. Whoever still waits, polls from now on. */
  close(): void {
    this.ports.scheduler.cancel(this.#fallbackTimer);
    this.#sleeper.fireAll();
    this.#sleeper.close();
    this.anything.notify();
    this.file?.close();
  }

  #watchForAgent(topic: Topic, kind: WatchKind, interest?: Interest): Watch {
    const add = (): Watch | undefined => (interest?.duty ?? this.anything.duty)?.watch(topic, kind);
    let watch = add();
    const route = (changed: Interest): void => {
      if (changed === interest || (changed === this.anything && interest?.duty === undefined)) {
        watch?.close();
        watch = add();
        watch?.want();
      }
    };
    this.#agentRoutes.add(route);
    return {
      want: () => watch?.want(),
      close: () => {
        watch?.close();
        this.#agentRoutes.delete(route);
      },
    };
  }

  #start(): void {
    this.#isStarted = true;
    if (this.#sleeper.slotIn(this.file) >= 0) {
      this.#sleeper.listen(() => this.#runTurn(false));
      this.#turn.set(true);
      this.#startFallbackTimer();
    }
  }

  #startFallbackTimer(): void {
    const intervalMs = this.ports.doorbells?.fallbackIntervalMs ?? Number.POSITIVE_INFINITY;
    const onTimer = (): void => {
      this.#startFallbackTimer();
      this.#sleeper.fireAll();
      this.#runTurn(false);
    };
    if (Number.isFinite(intervalMs)) {
      this.#fallbackTimer = this.ports.scheduler.after(intervalMs * this.#sleeper.fallbackFactor, onTimer, false);
    }
  }

  #runTurn(isTick: boolean): void {
    this.#hasYielded = false;
    this.#isCollecting = true;
    this.#sleeper.takeSignals();
    if (isTick) {
      for (const poll of this.#ticked) {
        poll.wake();
      }
    }
    this.#isCollecting = false;
    try {
      for (let count = this.#due.length; count > 0; count--) {
        this.#due.shift()?.run();
      }
    } finally {
      // Polls are left over if a listener of the application has thrown.
      if (!this.#turn.isHeld && (!this.#sleeper.fallAsleep() || (this.#due.length > 0 && !this.#turn.isSet))) {
        this.#turn.set(true);
      }
    }
  }
}

export interface Waiter {
  /** Polls in the next turn, if it waits at the moment. */
  wake(): void;
}

/** What the application can wait for: a subscription, the window of a publication, or anything of a client. */
export class Interest {
  readonly poller: Poller;
  readonly watches: WatchSet;
  /** See `wakes`. */
  duty: Duty | undefined = undefined;
  readonly #waiters: Waiter[] = [];
  #version = 0;

  constructor(poller: Poller, watches: WatchSet) {
    this.poller = poller;
    this.watches = watches;
  }

  /** Whether waiters must poll, as of the last `arm`. */
  get isPolled(): boolean {
    return this.watches.isPolled || !this.poller.canBeWoken;
  }

  watch(topic: Topic, kind: WatchKind = 'standing'): Watch {
    return this.watches.add(topic, kind, () => this.notify());
  }

  /**
   * For an agent that runs the client: makes all that this interest stands for wake a duty. The duty of `Poller.anything` gets the
   * events of the driver, and the topics of all interests without a duty.
   */
  wakes(duty: Duty | undefined): void {
    this.duty = duty;
    duty?.wake();
    this.poller.reroute(this);
  }

  /** @returns a version. A waiter may sleep if it has polled between two calls that return the same one. */
  arm(): number {
    if (this.watches.arm()) {
      this.#version = (this.#version + 1) | 0;
    }
    return this.#version;
  }

  /** Wakes `waiter` with the next `notify`. */
  add(waiter: Waiter): void {
    this.#waiters.push(waiter);
  }

  remove(waiter: Waiter): void {
    const waiters = this.#waiters;
    const index = waiters.lastIndexOf(waiter);
    if (index >= 0) {
      // `copyWithin` is many times slower, which matters when hundreds of clients wait.
      for (let i = index + 1; i < waiters.length; i++) {
        waiters[i - 1] = waiters[i] as Waiter;
      }
      waiters.pop();
    }
  }

  notify(): void {
    this.duty?.wake();
    this.#version = (this.#version + 1) | 0;
    // Each waiter removes itself.
    for (let i = this.#waiters.length - 1; i >= 0; i--) {
      this.#waiters[i]?.wake();
    }
  }
}
