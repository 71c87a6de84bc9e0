// SPDX-License-Identifier: Apache-2.0
/** A definition as a `ClusteredService`. It joins the replicated part with what only this member does. */
import type { Cluster } from '../../service/cluster.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { Rules } from '../definition/rules.ts';
import { readSections } from '../state/sections.ts';
import { ServiceState } from '../state/service-state.ts';
import type { TableStore } from '../state/tables.ts';
import { decode, encode } from '../wire/encoding.ts';
import { type FirstVersion, isFirstVersion } from '../wire/envelope.ts';
import { Announcer, type MemberCredentials } from './announcer.ts';
import { Requests } from './requests.ts';
import { ResultRecord } from './result-record.ts';
import { type NextVersion, nextVersion } from './versions.ts';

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
      const state = new ServiceState(snapshot && (await readSections(snapshot)));
      running = new RunningService(service, cluster, state, options);
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const message = decode(buffer.bytes.subarray(offset, offset + length));
      if (session !== undefined) {
        running.requests.onMessage(session, message);
      } else if (isFirstVersion(message)) {
        running.requests.onFirstVersion(message);
      }
      running.endEntry();
    },
    onQuery(session, buffer, offset, length) {
      running.requests.onQuery(session, decode(buffer.bytes.subarray(offset, offset + length)));
      running.throwDefect();
    },
    onTimerEvent(timerId) {
      running.requests.onTimer(Number(timerId));
      running.endEntry();
    },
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
  #next: NextVersion | undefined;
  #requestAtNs = Number.NEGATIVE_INFINITY;

  constructor(service: ClusteredService, cluster: Cluster, state: ServiceState, options: TypedServiceOptions) {
    this.state = state;
    this.#service = service;
    this.#cluster = cluster;
    this.#rules = options.rules(cluster);
    this.requests = new Requests(cluster, state, this.#rules, {
      onSwitch: (isUpgrade) => {
        this.isSnapshotDue ||= isUpgrade;
        this.planWork();
      },
      onChange: () => options.onChange?.(state.tables, state.scalars.version),
    });
    this.#announcer = new Announcer(cluster, state, options);
    this.#record = new ResultRecord(cluster);
    if (state.scalars.version > 0) {
      this.planWork();
    }
  }

  onNewTerm(): void {
    if (this.state.scalars.version === 0) {
      const { version, code } = nextVersion(this.#rules, 0) as NextVersion;
      const { host } = this.#cluster.aeron.platform;
      const secret = Array.from({ length: SECRET_WORDS }, () =>
        (host.randomInt32() >>> 0).toString(16).padStart(8, '0'),
      );
      this.#cluster.offerOwn(encode([version, code, secret.join('')] satisfies FirstVersion));
    }
  }

  /** @throws what a handler has thrown, so that the container logs it, and the members vote on it. */
  endEntry(): void {
    this.#record.onEntry(this.state.scalars.resultHash);
    this.throwDefect();
  }

  throwDefect(): void {
    const { defect } = this.requests;
    if (defect !== undefined) {
      this.requests.defect = undefined;
      throw defect;
    }
  }

  /** A service with `doBackgroundWork` never sleeps, so it has that callback only while there is such work. */
  planWork(): void {
    const { version } = this.state.scalars;
    if (this.#next?.fromVersion !== version) {
      this.#next = nextVersion(this.#rules, version);
    }
    this.#service.doBackgroundWork = (nowNs) => this.#work(nowNs);
  }

  close(): void {
    this.#announcer.close();
    this.#record.close();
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
