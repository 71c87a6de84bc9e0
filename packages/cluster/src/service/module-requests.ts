// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of the consensus module to a service. The latest request of each kind is stored until the service has
 * handled it.
 *
 * @source aeron-cluster/ServiceAdapter
 */
import type { Subscription } from '@aeron/client';
import { ControlledAction, ControlledFragmentAssembler } from '@aeron/client/low-level';
import { CLUSTER_SCHEMA, type JoinLogFlyweight } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import type { Clock } from '@aeron/core/internal';
import { incarnationText, NO_INCARNATION } from '../consensus/plan-rejoin.ts';
import type { CostMeter } from './cost-meter.ts';
import type { FileMaintenance } from './file-maintenance.ts';
import { MAX_POLL_NS } from './log-entries.ts';
import { ServiceQueries } from './service-queries.ts';
import type { SharedDependencies } from './shared-dependencies.ts';
import type { StandbyReaders } from './standby-readers.ts';

const FRAGMENT_LIMIT = 50;

/** Asks a service to read the log from a channel. */
export type JoinRequest = ReturnType<JoinLogFlyweight['toObject']>;

export class ModuleRequests {
  join: JoinRequest | undefined;
  /** The position at which the service terminates. */
  termination: { readonly logPosition: number; readonly ackRequired: boolean } | undefined;
  /** The log position that the consensus module asked the service to acknowledge. */
  ackPosition: number | undefined;
  /** The log position at which the service reports its position. */
  reportPosition: number | undefined;
  /** The recording of the log in this member's archive, or -1. A Java module does not report it. */
  logRecordingId = -1;
  readonly #subscription: Subscription;
  readonly #assembler: ControlledFragmentAssembler;
  readonly #clock: Clock;
  readonly #meter: CostMeter;
  #isAttached = false;
  /** The deadline of the current poll. The first query sets it, so that polls without queries don't read the clock. */
  #pollDeadlineNs: number | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(
    subscription: Subscription,
    dependencies: SharedDependencies & { readonly readers: StandbyReaders; readonly files: FileMaintenance },
  ) {
    const { clock, link, meter, readers, state } = dependencies;
    const queries = new ServiceQueries(dependencies);
    this.#meter = meter;
    this.#subscription = subscription;
    this.#clock = clock;
    let action: ControlledAction;
    const router = new SbeRouter(CLUSTER_SCHEMA, {
      SessionQuery: (query) => {
        action = this.#actionAfter(this.#hasPollTimeLeft() && queries.respond(query));
      },
      ValidationRequest: (request) => {
        action = this.#actionAfter(this.#hasPollTimeLeft() && queries.validate(request));
      },
      CostsRequest: () => {
        meter.isAwaited = true;
      },
      SessionOpenEvent: (event) => readers.onOpen(event),
      SessionCloseEvent: ({ clusterSessionId }) => readers.onClose(clusterSessionId),
      StandbyMark: (mark) => readers.onMark(mark.toObject()),
      ReaderQuery: (query) => {
        action = this.#actionAfter(this.#hasPollTimeLeft() && readers.onQuery(query));
      },
      JoinLog: (request) => {
        if (this.join !== undefined) {
          // Acknowledges the unfinished request that this one replaces, because the module expects one ack per request.
          link.acknowledge(this.join.logPosition, state.time);
        }
        this.join = request.toObject();
      },
      ServiceTerminationPosition: ({ logPosition, ackRequired }) => {
        this.termination = { logPosition, ackRequired };
      },
      ModuleHello: (hello) => {
        const { archives, incarnationId, logRecordingId, ...members } = hello.toObject();
        this.logRecordingId = logRecordingId;
        dependencies.files.fileRepair.archives = JSON.parse(archives || '[]');
        state.members = members;
        state.incarnationId = incarnationId === NO_INCARNATION ? undefined : incarnationText(incarnationId);
        link.hasExtendedProtocol = true;
      },
      SuspendResponses: ({ isSuspended }) => {
        link.hold.isSuspended = isSuspended;
      },
      ReleaseResponses: ({ serviceId, logPosition }) => link.onReleaseResponses(serviceId, logPosition),
      ReleaseFiles: ({ logPosition }) => {
        dependencies.files.releasedPosition = logPosition;
      },
      RewriteRejection: (rejection) => dependencies.files.fileRepair.onRewriteRejection(rejection.toObject()),
      ServicePositionRequest: ({ logPosition }) => {
        this.reportPosition = logPosition;
      },
      RequestServiceAck: ({ logPosition }) => {
        this.ackPosition = logPosition;
      },
    });
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length) => {
      action = ControlledAction.CONTINUE;
      try {
        if (this.#isAttached) {
          router.route(buffer, offset, length, undefined);
        }
      } catch (error) {
        this.#failure = { error };
      }
      return action;
    });
  }

  /** Drops pending requests, which must be from an earlier run of the module, and starts accepting new ones. */
  attach(): void {
    while (this.poll() > 0) {
      // requests are dropped until `#isAttached` is set
    }
    this.#isAttached = true;
  }

  /** Reads requests. @returns the number of fragments read. @throws AeronError INVALID_MESSAGE. */
  poll(): number {
    this.#pollDeadlineNs = undefined;
    const fragments = this.#subscription.controlledPoll(this.#assembler.onFragment, FRAGMENT_LIMIT);
    if (this.#failure !== undefined) {
      throw this.#failure.error;
    }
    return fragments;
  }

  close(): void {
    this.#subscription.close();
  }

  #actionAfter(isHandled: boolean): ControlledAction {
    if (isHandled) {
      this.#meter.nextWorkUnit(this.#clock.nanoTime(), false);
    }
    return isHandled ? ControlledAction.CONTINUE : ControlledAction.ABORT;
  }

  #hasPollTimeLeft(): boolean {
    const nowNs = this.#clock.nanoTime();
    this.#meter.startNs = nowNs;
    this.#pollDeadlineNs ??= nowNs + MAX_POLL_NS;
    return nowNs < this.#pollDeadlineNs;
  }
}
