// SPDX-License-Identifier: Apache-2.0
/** A definition as a `ClusteredService`. It joins the replicated part with what only this member does. */
import type { AtomicBuffer } from '@aeron/core';
import type { Cluster } from '../../service/cluster.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { Rules } from '../definition/rules.ts';
import { ServiceState } from '../state/service-state.ts';
import type { TableStore } from '../state/tables.ts';
import { decode, encode } from '../wire/encoding.ts';
import { type FirstVersion, MAX_MESSAGE_LENGTH } from '../wire/envelope.ts';
import { Announcer, type MemberCredentials } from './announcer.ts';
import { Observer } from './observer.ts';
import { Requests } from './requests.ts';
import { ResultRecord } from './result-record.ts';
import { type NextVersion, nextVersion, requireRules } from './versions.ts';

const SNAPSHOT_REQUEST_INTERVAL_NS = 100_000_000;
/** The length of the secret, in 32-bit words. */
const SECRET_WORDS = 4;

export interface TypedServiceOptions extends MemberCredentials {
  /** The newest version. A simulation gives each member its own. */
  readonly rules: (cluster: Cluster) => Rules;
  /** Only simulations set it. It sees the tables after each command, timer and migration. */
  readonly onChange?: ((tables: TableStore, version: number) => void) | undefined;
}

export function createTypedService(options: TypedServiceOptions): ClusteredService {
  let running: RunningService;
  const service: ClusteredService = {
    async onStart(cluster, snapshot) {
      const { config, onError } = cluster.context;
      const directory = `${config.clusterDirectoryName}/typed-events`;
      const state = new ServiceState({ directory, files: cluster.aeron.platform.files, onError });
      const { scalars } = state;
      const rules = options.rules(cluster);
      if (snapshot !== undefined) {
        await state.load(snapshot, () => requireRules(rules, scalars.version, scalars.outline, cluster.logPosition));
      }
      running = new RunningService(service, cluster, state, rules, options);
    },
    onSessionMessage: (session, _timestamp, buffer, offset, length) =>
      running.requests.onMessage(session, decodeMessage(buffer, offset, length)),
    onSkippedMessage(session, buffer, offset, length) {
      if (session !== undefined) {
        running.requests.onSkippedMessage(session, decodeMessage(buffer, offset, length));
      }
    },
    onQuery: (session, buffer, offset, length) =>
      running.requests.onQuery(session, decodeMessage(buffer, offset, length)),
    onTimerEvent: (timerId) => running.requests.onTimer(Number(timerId)),
    onSessionClose: (session) => running.state.onSessionClose(session.id),
    onNewLeadershipTerm: () => running.onNewTerm(),
    onTakeSnapshot() {
      running.isSnapshotDue = false;
      return { inBackground: running.state.snapshot() };
    },
    // The start may have failed.
    onTerminate: () => running?.close(),
  };
  return service;
}

export function decodeMessage(buffer: AtomicBuffer, offset: number, length: number): unknown {
  return length > MAX_MESSAGE_LENGTH ? undefined : decode(buffer.bytes.subarray(offset, offset + length));
}

class RunningService {
  readonly state: ServiceState;
  readonly requests: Requests;
  /** True after an upgrade. The snapshot lets the next release drop the old rules. */
  isSnapshotDue = false;
  readonly #service: ClusteredService;
  readonly #cluster: Cluster;
  readonly #rules: Rules;
  readonly #announcer: Announcer;
  readonly #record: ResultRecord;
  readonly #observer: Observer;
  #next: NextVersion | undefined;
  #requestAtNs = Number.NEGATIVE_INFINITY;

  constructor(
    service: ClusteredService,
    cluster: Cluster,
    state: ServiceState,
    rules: Rules,
    options: TypedServiceOptions,
  ) {
    this.state = state;
    this.#service = service;
    this.#cluster = cluster;
    this.#rules = rules;
    this.requests = new Requests(cluster, state, this.#rules, {
      run: (call, execute) => this.#observer.run(call, execute),
      onSwitch: (isUpgrade) => {
        this.isSnapshotDue ||= isUpgrade;
        this.planWork();
      },
      onChange: () => options.onChange?.(state.tables, state.scalars.version),
      onEntryEnd: () => this.#onEntryEnd(),
    });
    this.#announcer = new Announcer(cluster, state, options);
    this.#record = new ResultRecord(cluster);
    this.#observer = new Observer(cluster, state, () => this.requests.rules);
    if (state.scalars.version > 0) {
      this.planWork();
    }
  }

  onNewTerm(): void {
    if (this.state.scalars.version === 0) {
      const { version, outline } = nextVersion(this.#rules, 0) as NextVersion;
      const { host } = this.#cluster.aeron.platform;
      const secret = Array.from({ length: SECRET_WORDS }, () =>
        (host.randomInt32() >>> 0).toString(16).padStart(8, '0'),
      );
      this.#cluster.offerOwn(encode([version, outline, secret.join('')] satisfies FirstVersion));
    }
  }

  /** A service with `doBackgroundWork` never sleeps, so it has that callback only while there is such work. */
  planWork(): void {
    const { version, failedVersion } = this.state.scalars;
    this.#next = nextVersion(this.#rules, version, failedVersion);
    this.#service.doBackgroundWork = (nowNs) => this.#work(nowNs);
  }

  close(): void {
    this.#announcer.close();
    this.#record.close();
    this.#observer.close();
  }

  #onEntryEnd(): void {
    const { resultHash } = this.state.scalars;
    this.#cluster.addToDigest(resultHash);
    this.#record.onEntry(resultHash);
    this.#observer.onChange();
  }

  #work(nowNs: number): number {
    if (this.isSnapshotDue && nowNs >= this.#requestAtNs) {
      this.#requestAtNs = nowNs + SNAPSHOT_REQUEST_INTERVAL_NS;
      this.#cluster.requestSnapshot();
    }
    if (this.#next !== undefined) {
      return this.#announcer.poll(this.#next, nowNs);
    }
    this.#announcer.close();
    if (!this.isSnapshotDue) {
      delete this.#service.doBackgroundWork;
    }
    return 0;
  }
}
