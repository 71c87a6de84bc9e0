// SPDX-License-Identifier: Apache-2.0
/**
 * Hosts an extension, and sends the consensus rules the acknowledgements that services would otherwise send.
 *
 * The extension sees the committed log. A follower reads the log anyway, and passes each entry to the extension. A
 * leader does not read its own log, so on a leader this host subscribes to the log.
 */

import { losslessChannel } from '@aeron/archive/internal';
import { AeronArchive, type ArchiveSession } from '@aeron/archive/low-level';
import type { Aeron, FragmentHandler, Header, Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ControlledAction, ImageFragmentAssembler } from '@aeron/client/low-level';
import { formatVersion } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, CloseReason, ClusterAction } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  AgentTerminationError,
  type AtomicBuffer,
  assert,
  awaitPromise,
  type ComponentLogger,
  type ErrorHandler,
  type Platform,
  requireSyncResult,
  type Task,
  toError,
  until,
  workCountOf,
} from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import {
  BASELINE_POSITION,
  declaredVersions,
  requireReadableSnapshot,
  requireReplayableLog,
  type SnapshotVersions,
} from '../../config/snapshot-versions.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { Effect } from '../../consensus/effects.ts';
import type { Input } from '../../consensus/inputs.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { BoundedBuffers } from '../../protocol/bounded-buffers.ts';
import { enumNames } from '../../protocol/enum-names.ts';
import type { ConsensusModuleControl, ConsensusModuleExtension } from './consensus-module-extension.ts';
import { isForeignMessage } from './consensus-module-extension.ts';
import type { MarkerRequests } from './marker-requests.ts';
import type { ServiceLog } from './service-link.ts';

const closeReasonName = enumNames(CloseReason);

interface ExtensionHostDependencies {
  readonly aeron: Aeron;
  readonly config: ConsensusModuleConfig;
  readonly platform: Platform;
  readonly logger: ComponentLogger;
  readonly onError: ErrorHandler;
}

export class ExtensionHost {
  /** Receives each fragment of the committed log once. */
  readonly onLogFragment: FragmentHandler;
  /** The snapshot that the member has loaded. `start` passes it to the extension's `onStart`. */
  #snapshot: (readonly Buffer[] & { readonly version: string }) | undefined;
  readonly #extension: ConsensusModuleExtension;
  readonly #dependencies: ExtensionHostDependencies;
  #subscription: PendingResource<Subscription> | undefined;
  #leaderLogImage: Image | undefined;
  #archive: AeronArchive | undefined;
  /** The log position of a pending snapshot or termination. It is acknowledged once the extension has read up to it. */
  #ackPosition: number | undefined;

  constructor(extension: ConsensusModuleExtension, dependencies: ExtensionHostDependencies) {
    this.#extension = extension;
    this.#dependencies = dependencies;
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, number>(CLUSTER_SCHEMA, {
      SessionOpenEvent: ({ clusterSessionId }) =>
        requireSyncResult('onSessionOpened', extension.onSessionOpened?.(clusterSessionId)),
      SessionCloseEvent: ({ clusterSessionId, closeReason }) =>
        requireSyncResult(
          'onSessionClosed',
          extension.onSessionClosed?.(clusterSessionId, closeReasonName(closeReason) ?? 'SERVICE_ACTION'),
        ),
      NewLeadershipTermEvent: ({ leadershipTermId }) =>
        requireSyncResult('onNewLeadershipTerm', extension.onNewLeadershipTerm?.(leadershipTermId)),
      MinReaderMarker: (marker) => requireReplayableLog(marker, dependencies.config, dependencies.logger),
      ClusterActionRequest: ({ action, flags }, position) => {
        if (action === ClusterAction.SNAPSHOT && flags === 0) {
          this.#ackPosition = position;
        }
      },
    });
    const buffers = new BoundedBuffers();
    this.onLogFragment = new ImageFragmentAssembler((buffer, offset, length, header) => {
      try {
        if (isForeignMessage(buffer, offset, length)) {
          requireSyncResult(
            'onLogMessage',
            extension.onLogMessage(buffers.copyRange(buffer, offset, length), 0, length, buffers.copyHeader(header)),
          );
        } else {
          router.route(buffer, offset, length, header.position);
        }
      } catch (error) {
        throw extensionError(error);
      }
    }).onFragment;
  }

  /** Opens the extension's archive session, on the response stream that a service would otherwise use. */
  *connectArchive(moduleArchive: ArchiveSession): Task<void> {
    const { aeron, config, onError, platform } = this.#dependencies;
    const { clientName, controlResponseStreamId } = moduleArchive.config.settings;
    const connecting = AeronArchive.connect({
      aeron,
      platform,
      errorHandler: onError,
      controlRequestChannel: config.archiveControlChannel,
      controlRequestStreamId: config.archiveControlStreamId,
      controlResponseChannel: config.archiveControlChannel,
      controlResponseStreamId: controlResponseStreamId + 1,
      clientName: `${clientName} extension`,
    });
    this.#archive = yield* awaitPromise('CONNECT_EXTENSION', connecting);
  }

  /** @throws AeronError CLUSTER_APP_VERSION if the snapshot is too new for the extension. */
  onSnapshotLoaded(messages: readonly Buffer[], versions: SnapshotVersions): void {
    requireReadableSnapshot(versions, this.#dependencies.config, this.#dependencies.logger);
    this.#snapshot = Object.assign([...messages], { version: formatVersion(versions.appVersion) });
  }

  start(control: Omit<ConsensusModuleControl, 'archive'>, markers: MarkerRequests): void {
    assert(this.#archive !== undefined, 'the extension has no archive client');
    requireSyncResult('onStart', this.#extension.onStart?.({ ...control, archive: this.#archive }, this.#snapshot));
    this.#snapshot = undefined;
    const marker = { serviceId: NULL_VALUE, leadershipTermId: NULL_VALUE, timestamp: 0 };
    markers.add({ ...marker, ...this.snapshotVersions(), logPosition: BASELINE_POSITION });
  }

  *join({ role, channel, streamId, sessionId, position }: ServiceLog): Task<void> {
    if (role === 'LEADER') {
      const { aeron, platform } = this.#dependencies;
      const pending = addSubscription(aeron, losslessChannel(channel), streamId);
      this.#subscription = pending;
      const image = yield* until('JOIN_EXTENSION', () =>
        pending.poll(platform.clock.nanoTime())?.imageBySessionId(sessionId),
      );
      assert(
        image.joinPosition === position,
        `the log advanced unexpectedly: joinPosition=${image.joinPosition} expected=${position}`,
      );
      this.#leaderLogImage = image;
    }
  }

  /** Handles an effect of the consensus rules. Call it before the effect is executed. */
  onEffect(effect: Effect): void {
    if (effect.type === 'electionCompleted') {
      requireSyncResult('onElectionComplete', this.#extension.onElectionComplete?.(effect.role));
    } else if (effect.type === 'terminateServices') {
      this.#ackPosition = effect.logPosition;
    } else if (effect.type === 'closeLog') {
      while (this.#pollLeaderLog(effect.commitPosition) > 0) {
        // The rest of the committed log must be read now, because the next log begins at the commit position.
      }
      const position = this.#leaderLogImage?.position ?? effect.commitPosition;
      assert(
        position === effect.commitPosition,
        `the extension lost the log image (its stream of the log) before it had read all committed entries: position=${position} commitPosition=${effect.commitPosition}`,
      );
      this.#subscription?.cancel();
      this.#subscription = undefined;
      this.#leaderLogImage = undefined;
      requireSyncResult('onPrepareForNewLeadership', this.#extension.onPrepareForNewLeadership?.());
    }
  }

  /** Passes a client's message to the extension. Errors are only reported, so that no client can crash the leader. */
  onIngressMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    try {
      return requireSyncResult('onIngressMessage', this.#extension.onIngressMessage(buffer, offset, length, header)) ===
        false
        ? ControlledAction.ABORT
        : ControlledAction.CONTINUE;
    } catch (error) {
      this.#dependencies.onError(toError(error));
      return ControlledAction.CONTINUE;
    }
  }

  /** One duty cycle. @returns the work count. */
  work(nowNs: number, view: ConsensusView, submit: (input: Input) => void): number {
    const fragments = this.#pollLeaderLog(view.commitPosition);
    const logPosition = this.#ackPosition;
    if (logPosition !== undefined && (this.#leaderLogImage?.position ?? view.commitPosition) >= logPosition) {
      this.#ackPosition = undefined;
      submit({ type: 'servicesAcknowledged', logPosition, snapshotRecordingIds: [] });
    }
    try {
      const consensusWorkCount =
        view.electionState === 'CLOSED' ? workCountOf('consensusWork', this.#extension.consensusWork?.(nowNs)) : 0;
      return fragments + consensusWorkCount + workCountOf('doWork', this.#extension.doWork?.(nowNs));
    } catch (error) {
      throw extensionError(error);
    }
  }

  slowWork(nowNs: number): void {
    try {
      requireSyncResult('slowTickWork', this.#extension.slowTickWork?.(nowNs));
    } catch (error) {
      throw extensionError(error);
    }
  }

  /** Returns the versions to record in a snapshot. @throws AeronError INVALID_ARGUMENT. */
  snapshotVersions(): SnapshotVersions {
    const { minReaderVersion } = this.#extension;
    if (typeof minReaderVersion === 'function') {
      // A function would require delaying responses until a `MinReaderMarker` is committed, which only services
      // support.
      throw new AeronError('INVALID_ARGUMENT', "an extension's minReaderVersion must be a version, not a function");
    }
    return declaredVersions(this.#dependencies.config.appVersion, this.#extension);
  }

  takeSnapshot(): Iterable<Uint8Array> {
    return requireSyncResult('onTakeSnapshot', this.#extension.onTakeSnapshot?.()) ?? [];
  }

  close(): void {
    try {
      requireSyncResult('close', this.#extension.close?.());
    } finally {
      this.#archive?.close().catch(this.#dependencies.onError);
    }
  }

  #pollLeaderLog(commitPosition: number): number {
    return (
      this.#leaderLogImage?.boundedPoll(
        this.onLogFragment,
        commitPosition,
        this.#dependencies.config.logFragmentLimit,
      ) ?? 0
    );
  }
}

/** Builds the error that terminates the member after its extension fails, because its state may have diverged. */
function extensionError(cause: unknown): AgentTerminationError {
  return new AgentTerminationError(`the extension failed: ${toError(cause).message}`, { cause });
}
