// SPDX-License-Identifier: Apache-2.0
/**
 * A whole feed under a seed: a publisher, a plain subscriber, an archive and late joiners. They and their drivers stop,
 * die, stall and return. What must hold:
 *
 * - an accepted message is recorded, or its publisher is notified;
 * - a late joiner gets each message once and in order, or an error with the true cause;
 * - no process blocks a stream that it doesn't read.
 */
import { ArchiveClient } from '@aeron/archive';
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { delay } from '@aeron/client/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import type { Properties } from '../../../settings/row.ts';
import { RunLog } from '../../run-log.ts';
import type { SimulatedRun } from '../../scenarios.ts';
import type { RunSummary } from '../../simulation.ts';
import { Violation } from '../archive-application.ts';
import { type Accepted, FeedHistory } from './feed-history.ts';
import { type Ending, Machine, VAULT } from './machine.ts';
import {
  type Feed,
  LateJoiner,
  OTHER_TEXT,
  PlainSubscriber,
  type Program,
  Publisher,
  READER_KINDS,
  RECORDING_ID,
  STREAM_ID,
} from './programs.ts';

const STEP_MS = 10;
const RECOVERY_LIMIT_MS = 60_000;
/** The machines of the publisher and of its readers. */
const LAYOUTS = [
  [VAULT, VAULT],
  [VAULT, 'desk'],
  ['shop', 'desk'],
  ['shop', 'shop'],
] as const;

export class FeedSimulation implements SimulatedRun, Feed {
  readonly world: SimulatedWorld;
  readonly history = new FeedHistory();
  readonly channel: string;
  readonly resumes: boolean;
  readonly #fixture: ArchiveFixture;
  readonly #log: RunLog;
  readonly #machines: Machine[];
  readonly #publisher: Publisher;
  readonly #joiners: LateJoiner[];
  readonly #programs: Program[];
  #violation: Error | undefined;

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
    this.#fixture = new ArchiveFixture(this.world);
    this.#log = new RunLog(this.world);
    const [from, to] = this.random.pick(LAYOUTS);
    this.channel = `aeron:${to === VAULT ? 'ipc?' : `udp?control=${from}:9000|control-mode=dynamic|`}term-length=64k`;
    this.resumes = this.random.chance(0.7);
    this.#machines = [...new Set([VAULT, from, to])].map((name) => new Machine(this.#fixture, name));
    this.#publisher = new Publisher('publisher', this.#machine(from), this);
    const leftOut = this.random.pick(READER_KINDS);
    this.#joiners = READER_KINDS.filter((kind) => kind !== leftOut).map(
      (kind) => new LateJoiner(kind, this.#machine(to), this),
    );
    this.#programs = [this.#publisher, new PlainSubscriber('subscriber', this.#machine(to), this), ...this.#joiners];
    this.note('plan', `from=${from} to=${to} resumes=${this.resumes}`);
  }

  get trace(): readonly string[] {
    return this.#log.trace;
  }

  get random() {
    return this.world.random;
  }

  note(what: string, details = ''): void {
    this.#log.note(what, details);
  }

  onViolation(violation: Error): void {
    this.#violation ??= violation;
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    const { random } = this;
    this.#fixture.properties = drawn;
    await this.#createRecording();
    await this.#startAll();
    for (let count = random.nextBetween(2, 5); count > 0; count--) {
      await (random.chance(0.6) ? this.#awaitRecovery() : undefined);
      await this.#fixture.advance(random.nextInt(1500), STEP_MS);
      await this.#injectFault();
      await this.#fixture.advance(random.nextInt(random.pick([500, 5000])), STEP_MS);
      await this.#startAll();
    }
    await this.#awaitRecovery();
    await this.#checkOtherPublisher();
    await this.#checkStartBeyondEnd();
    await this.#checkEnd();
    return {
      steps: 0,
      virtualMs: this.world.nowNs / 1e6,
      messages: this.history.all.length,
      checkedLength: this.history.last?.position ?? 0,
      images: 0,
      actions: this.#log.counts,
      fingerprint: this.#log.fingerprint,
    };
  }

  #machine(name: string): Machine {
    return this.#machines.find((each) => each.name === name) as Machine;
  }

  async #createRecording(): Promise<void> {
    for (const machine of this.#machines) {
      await machine.start();
    }
    await this.#withClient('the recording begins', async (client) => {
      const { publication } = await client.addRecordedPublication(this.channel, STREAM_ID);
      const position = await client.awaitDurable(RECORDING_ID, await publication.offerAsync('0'));
      this.history.add('0', position, { upToPosition: position });
    });
  }

  async #startAll(): Promise<void> {
    this.note('start all');
    this.world.network.heal();
    for (const each of [...this.#machines, ...this.#programs]) {
      await each.start();
    }
  }

  async #injectFault(): Promise<void> {
    const { random } = this;
    const ending = random.pick<Ending>(['stop', 'kill']);
    const [vault, machine, program] = [this.#machine(VAULT), random.pick(this.#machines), random.pick(this.#programs)];
    const faults: Record<string, () => unknown> = {
      [`${ending} archive`]: () => vault.end('archive', ending),
      [`${ending} archive and driver`]: () => vault.end('driver', ending),
      [`${ending} driver of ${machine.name}`]: () => machine.end('driver', ending),
      [`${ending} ${program.name}`]: () => this.#settle('a program ends', program.end(ending)),
      [`${ending} publisher`]: () => this.#settle('the publisher ends', this.#publisher.end(ending)),
      [`cut off ${machine.name}`]: () => {
        const others = this.#machines.flatMap((each) => (each === machine ? [] : each.addresses));
        this.world.network.partition(machine.addresses, others);
      },
      [`pause ${machine.name}`]: () => this.#pause(machine),
      'pause the archive and its driver': () => this.#pause(vault),
      'lose power': async () => {
        await Promise.all(this.#programs.filter((each) => each.machine === vault).map((each) => each.end('kill')));
        this.#publisher.onPowerLost();
        vault.losePower();
      },
    };
    const [name, inject] = random.pick(Object.entries(faults));
    this.note(name);
    await inject();
  }

  async #pause(machine: Machine): Promise<void> {
    machine.isPaused = true;
    await this.#fixture.advance(this.random.nextInt(this.random.pick([3000, 15_000])), 2 * STEP_MS);
    machine.isPaused = false;
    await this.#fixture.advance(1500, STEP_MS); // An archive may find now that its driver has timed it out.
  }

  async #awaitRecovery(): Promise<void> {
    const { all } = this.history;
    const count = all.length;
    const firstNew = (): number => all.slice(count).find(({ isLost }) => !isLost)?.position ?? Number.POSITIVE_INFINITY;
    await this.#withClient('a new message is recorded', async (client) => {
      while (firstNew() > (await client.getMaxRecordedPosition(RECORDING_ID))) {
        await delay(client.config.platform.scheduler, 200);
      }
    });
    await this.#until('the late joiners are live', () =>
      this.#joiners.every(({ isLive, last }) => isLive && last?.isLost === false && last.position >= firstNew()),
    );
  }

  /** Only the plain subscriber reads a second publisher on the stream, so only it may slow that publisher down. */
  #checkOtherPublisher(): Promise<void> {
    return this.#withClient('nobody holds back another publisher', async ({ aeron }) => {
      const publication = await aeron.addExclusivePublication(this.channel, STREAM_ID);
      while (publication.position < 4 * publication.termBufferLength) {
        await publication.offerAsync(OTHER_TEXT);
      }
    });
  }

  #checkStartBeyondEnd(): Promise<void> {
    const end = this.random.pick(['now', 'never'] as const);
    return this.#withClient('a start beyond the end fails', async (client) => {
      const outcome = await client
        .replay(RECORDING_ID, { from: 2 ** 30, end })
        .next()
        .catch((error) => error.reason);
      if (outcome !== 'INVALID_START_POSITION') {
        throw new Violation('a start beyond the end does not fail');
      }
    });
  }

  async #checkEnd(): Promise<void> {
    const { history } = this;
    await this.#settle('the publisher ends', this.#publisher.end('stop'));
    await this.#until('the late joiners have everything', () =>
      this.#joiners.every(({ last }) => last === history.last),
    );
    await this.#withClient('the recording is read', async (client) => {
      let last: Accepted | undefined;
      for await (const message of client.replay(RECORDING_ID, { end: 'stopped' })) {
        last = history.next(last, message.text(), message.position);
      }
      history.onExtended(last?.position ?? 0);
    });
    history.checkLosses();
    for (const { error, last } of this.#joiners.flatMap(({ claims }) => claims)) {
      if (!last?.isLost) {
        throw new Violation(`a reader has failed, but the recording has all that it has read: ${error.message}`);
      }
    }
  }

  #withClient(what: string, use: (client: ArchiveClient) => Promise<void>): Promise<void> {
    const run = async (): Promise<void> => {
      const options = { ...this.#publisher.machine.clientOptions(), errorHandler: () => undefined };
      await using client = await ArchiveClient.connect(options);
      await use(client);
    };
    return this.#settle(what, run());
  }

  async #settle(what: string, promise: Promise<void>): Promise<void> {
    let isDone = false;
    promise.then(
      () => {
        isDone = true;
      },
      (error) => this.onViolation(error),
    );
    await this.#until(what, () => isDone);
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    for (let waitedMs = 0; this.#violation === undefined && !condition(); waitedMs += STEP_MS) {
      if (waitedMs > RECOVERY_LIMIT_MS) {
        throw new Violation(`did not come to pass: ${what}`);
      }
      await this.#fixture.tick(STEP_MS);
    }
    if (this.#violation !== undefined) {
      throw this.#violation;
    }
  }
}
