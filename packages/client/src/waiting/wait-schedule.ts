// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the `Schedule` of one client on the event loop, one pass in a turn (ADR 211). It needs one doorbell, one immediate and one
 * timer, however much is awaited. The schedule has two stages:
 *
 *     a topic is signalled ─▶ the duty of its `WakeSource` ─▶ the duty of each `Waiter` that sleeps on this source
 */
import {
  type Duty,
  NS_PER_MS,
  type Platform,
  Schedule,
  Sleeper,
  type Topic,
  type WakeFile,
  type Watch,
  type WatchKind,
  WatchSet,
} from '@aeron/core/internal';
import { DeadlineTimer } from './deadline-timer.ts';
import { Turns } from './turns.ts';

const SOURCE_STAGE = 0;
export const WAITER_STAGE = 1;

export type WaitPorts = Pick<Platform, 'clock' | 'scheduler'> & Partial<Pick<Platform, 'doorbells'>>;

export class WaitSchedule {
  readonly ports: WaitPorts;
  /** Undefined if the driver wakes nobody. */
  readonly file: WakeFile | undefined;
  readonly schedule: Schedule;
  /** Any event of the driver, any image, and the window of any publication that has refused an offer. */
  readonly anything: WakeSource;
  readonly turns: Turns;
  readonly #sleeper = new Sleeper();
  readonly #watches = new WatchSet(this.#sleeper);
  /** For each watch of the agent that runs the client: what moves it to the duty that it belongs to now. */
  readonly #agentRoutes = new Set<(changed: WakeSource) => void>();
  readonly #timer: DeadlineTimer;
  /** The immediate that runs the next pass. */
  #turn: unknown;
  #isTurnHeld = false;
  /** Whether a duty has asked during this pass that the next one keep the process alive. */
  #wantsHeldTurn = false;
  /** The number of sleeping waiters that keep the process alive. */
  #holdCount = 0;
  #isDoorbellHeld = false;
  #isStarted = false;
  #isInPass = false;
  #hasYielded = false;

  constructor(ports: WaitPorts, file?: WakeFile) {
    const { clock, doorbells } = ports;
    this.ports = ports;
    this.file = file;
    this.turns = new Turns(ports);
    this.#watches.isArming = true;
    this.schedule = new Schedule({ clock, doorbells, watches: this.#watches });
    this.schedule.onWake = () => this.#planNextPass();
    this.#timer = new DeadlineTimer(ports, () => this.#runPass());
    this.anything = new WakeSource(this);
  }

  /** Claims the doorbell on first use. */
  get canBeWoken(): boolean {
    if (!this.#isStarted) {
      this.#start();
    }
    return this.#sleeper.doorbell !== undefined;
  }

  /** Makes a topic wake those who sleep on `source` or on `anything`, and the agent that runs the client. */
  watch(topic: Topic, kind: WatchKind, source?: WakeSource): Watch {
    const own = source?.watch(topic, kind);
    const common = this.anything.watch(topic, kind);
    const ofAgent = this.#watchForAgent(topic, kind, source);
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

  /** For a source whose `agentDuty` has changed. */
  reroute(changed: WakeSource): void {
    for (const route of this.#agentRoutes) {
      route(changed);
    }
  }

  /** Makes a duty due. @param keepAlive whether the process stays alive for its visit. If not, the visit can be a millisecond late. */
  visitSoon(duty: Duty, keepAlive: boolean): void {
    if (this.#isInPass) {
      this.#wantsHeldTurn ||= keepAlive;
    } else {
      this.#requestTurn(keepAlive);
    }
    duty.wake();
  }

  /** Makes a duty due with the timer that fires after this many whole milliseconds. */
  visitAfter(duty: Duty, delayMs: number): void {
    // A timer can fire early. With the exact time, the duty would then wait for one more timer.
    duty.wakeAt(this.ports.clock.nanoTime() + (delayMs - 0.5) * NS_PER_MS);
  }

  /** Closes a duty, and takes back the callbacks of the event loop that no other duty needs. */
  remove(duty: Duty): void {
    duty.close();
    if (!this.schedule.isDue) {
      this.#cancelTurn();
    }
    if (this.#nextDeadlineNs === Number.POSITIVE_INFINITY) {
      this.#timer.clear();
    }
    this.#planNextPass();
  }

  /** Offers the core to other threads, once in a pass. Otherwise 100 spinning loops would give it away 100 times. */
  yieldCore(): void {
    if (!this.#hasYielded) {
      this.#hasYielded = true;
      this.ports.doorbells?.yieldCore();
    }
  }

  /** Counts the sleeping waiters that keep the process alive. */
  hold(change: 1 | -1): void {
    this.#holdCount += change;
    this.#planNextPass();
  }

  /** Releases the doorbell. Whoever still waits, polls from now on. */
  close(): void {
    this.#watches.isArming = false; // the memory of the topics is about to be unmapped
    this.#sleeper.fireAll();
    this.#sleeper.close();
    this.anything.notify();
    this.#timer.clear();
    this.#planNextPass();
    this.file?.close();
  }

  #watchForAgent(topic: Topic, kind: WatchKind, source?: WakeSource): Watch {
    const add = (): Watch | undefined => (source?.agentDuty ?? this.anything.agentDuty)?.watch(topic, kind);
    let watch = add();
    const route = (changed: WakeSource): void => {
      if (changed === source || (changed === this.anything && source?.agentDuty === undefined)) {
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
      this.#sleeper.listen(() => this.#runPass());
      this.#requestTurn(true);
      this.#planNextPass();
    }
  }

  /** Without a doorbell all waiters poll, so they need no sweep. */
  get #nextDeadlineNs(): number {
    const { nextDeadlineNs, nextSweepNs } = this.schedule;
    return this.#sleeper.doorbell === undefined ? nextDeadlineNs : Math.min(nextDeadlineNs, nextSweepNs);
  }

  #runPass(): void {
    this.#hasYielded = false;
    this.#wantsHeldTurn = false;
    this.#isInPass = true;
    try {
      this.#sleeper.takeSignals();
      this.schedule.doWork();
    } finally {
      // Duties are left over if a listener of the application has thrown.
      this.#isInPass = false;
      if (this.#wantsHeldTurn && this.schedule.isDue) {
        this.#requestTurn(true);
      }
      this.#planNextPass();
    }
  }

  /** Afterwards either a pass follows at once, or the doorbell rings at the next signal and the timer covers the next deadline. */
  #planNextPass(): void {
    if (this.#isInPass) {
      return;
    }
    const { doorbell } = this.#sleeper;
    const isHeld = this.#holdCount > 0;
    if (isHeld !== this.#isDoorbellHeld && doorbell !== undefined) {
      this.#isDoorbellHeld = isHeld;
      doorbell.holdProcess(isHeld);
    }
    if (this.#isTurnHeld) {
      return;
    }
    if (!this.#sleeper.fallAsleep()) {
      this.#requestTurn(true);
    } else if (this.schedule.isDue) {
      this.#requestTurn(isHeld);
    } else {
      this.#timer.cover(this.#nextDeadlineNs, isHeld && doorbell === undefined);
    }
  }

  #requestTurn(keepAlive: boolean): void {
    if (this.#turn === undefined || (keepAlive && !this.#isTurnHeld)) {
      this.#cancelTurn();
      this.#isTurnHeld = keepAlive;
      this.#turn = this.ports.scheduler.soon(this.#onTurn, keepAlive);
    }
  }

  #cancelTurn(): void {
    if (this.#turn !== undefined) {
      this.ports.scheduler.cancel(this.#turn);
      this.#turn = undefined;
      this.#isTurnHeld = false;
    }
  }

  readonly #onTurn = (): void => {
    this.#turn = undefined;
    this.#isTurnHeld = false;
    this.#runPass();
  };
}

interface Sleeping {
  wake(): void;
}

/**
 * What a `Waiter` can sleep on: a subscription, the window of a publication, or anything of a client. Its topics belong to one duty.
 * They are armed only for a waiter that sleeps, so a producer pays nothing for a consumer that is busy or polls by itself.
 */
export class WakeSource {
  readonly waits: WaitSchedule;
  /** See `wakes`. */
  agentDuty: Duty | undefined = undefined;
  /** Changes with each `notify`. A waiter may sleep only if it has polled since the last change. */
  version = 0;
  /** Whether one of its producers wakes nobody, as of the last attempt to arm the topics. */
  hasSilentProducer = false;
  readonly #sleeping: Sleeping[] = [];
  /** Exists while the source has topics. */
  #duty: Duty | undefined;

  constructor(waits: WaitSchedule) {
    this.waits = waits;
  }

  /** Makes a topic wake only those who sleep on this source. */
  watch(topic: Topic, kind: WatchKind = 'standing'): Watch {
    const duty = this.#duty ?? this.#addDuty();
    const watch = duty.watch(topic, kind);
    return {
      want: () => watch.want(),
      close: () => {
        watch.close();
        if (duty === this.#duty && duty.watches.length === 0) {
          this.#duty = undefined;
          this.hasSilentProducer = false;
          this.waits.remove(duty);
          this.notify(); // a waiter may have relied on a visit of this duty
        }
      },
    };
  }

  /**
   * For an agent that runs the client: makes the topics of this source wake a duty of the agent. The duty of `WaitSchedule.anything`
   * gets the events of the driver, and the topics of all sources without such a duty.
   */
  wakes(duty: Duty | undefined): void {
    this.agentDuty = duty;
    duty?.wake();
    this.waits.reroute(this);
  }

  /**
   * Makes sure that `notify` follows any new work. If a topic is not armed, the next pass arms it and notifies.
   *
   * @param pollIntervalMs when to notify if a producer wakes nobody.
   */
  expectSignal(pollIntervalMs: number): void {
    const duty = this.#duty;
    if (duty === undefined) {
      return;
    }
    duty.isWatching = true;
    if (this.hasSilentProducer) {
      this.waits.visitAfter(duty, pollIntervalMs);
    } else if (duty.hasUnarmed) {
      this.waits.visitSoon(duty, true);
    }
  }

  /** Wakes `waiter` with the next `notify`. */
  add(waiter: Sleeping): void {
    this.#sleeping.push(waiter);
  }

  remove(waiter: Sleeping): void {
    const sleeping = this.#sleeping;
    const index = sleeping.lastIndexOf(waiter);
    if (index >= 0) {
      // `copyWithin` is many times slower, which matters when hundreds of clients wait.
      for (let i = index + 1; i < sleeping.length; i++) {
        sleeping[i - 1] = sleeping[i] as Sleeping;
      }
      sleeping.pop();
    }
  }

  /** Call it after a change that no topic announces, such as a new image. */
  notify(): void {
    this.agentDuty?.wake();
    this.#wakeSleeping();
  }

  #wakeSleeping(): void {
    this.version = (this.version + 1) & 0x3fffffff;
    // Each waiter removes itself.
    for (let i = this.#sleeping.length - 1; i >= 0; i--) {
      this.#sleeping[i]?.wake();
    }
  }

  #addDuty(): Duty {
    const doWork = (): number => {
      if (duty.isWatching) {
        duty.isWatching = false;
        this.hasSilentProducer = duty.hasUnarmed;
      }
      this.#wakeSleeping();
      return 0;
    };
    const duty = this.waits.schedule.add({ doWork }, { stage: SOURCE_STAGE, startsResting: true });
    duty.isWatching = this.#sleeping.length > 0;
    this.#duty = duty;
    return duty;
  }
}
