// SPDX-License-Identifier: Apache-2.0
/** Turns a service definition into a `ClusteredService`, by wiring the replicated part to the member-local parts. */

import { skipPackedValues } from '@aeron/base/internal';
import type { Cluster, ClusteredService } from '@aeron/cluster';
import { directorySettings, type SupportedLevels } from '@aeron/cluster/internal';
import type { AtomicBuffer } from '@aeron/core';
import { batchCallCount, EventLoopYielder, resolveSettings, settingsTable } from '@aeron/core/internal';
import {
  checkDeclaration,
  type Definition,
  decode,
  encode,
  firstVersionFields,
  hasTooManyValues,
  MAX_LIST_LENGTH,
  MAX_MESSAGE_LENGTH,
  type Rules,
  schemaHashOf,
  UNDECODED_INPUT,
} from '@aeron/service-protocol/internal';
import { ServiceState } from '../state/service-state.ts';
import type { TableStore } from '../state/tables.ts';
import { Announcer, type MemberCredentials } from './announcer.ts';
import { AuditLog } from './audit-log.ts';
import { Observer } from './observer.ts';
import { Requests } from './requests.ts';
import { loadState, NO_VERSION, nextVersion, reportBlockedVersion } from './versions.ts';

const SNAPSHOT_REQUEST_INTERVAL_NS = 100_000_000;
/** The maximum message length that a term length of 1 MiB allows. */
const MAX_SNAPSHOT_MESSAGE_LENGTH = 128 * 1024;
/** The length of the random secret that the leader sends with the first service version, in 32-bit words. */
const SECRET_WORDS = 4;
/** The disk reserve to assume if the node has none, or if this container was not given the setting. */
const DEFAULT_RESERVE_BYTES = 640 * 1024 ** 2;
/** The bytes by which a batch of calls may exceed `MAX_LIST_LENGTH`, for its header and a longer `oldestPendingId`. */
const LIST_SLACK_LENGTH = 192;

const reserveSetting = settingsTable({ storageReserveBytes: directorySettings.rows.storageReserveBytes });

export interface TypedServiceOptions extends MemberCredentials {
  /** Returns the newest version of the service. A simulation can give each member a different one. */
  readonly rules: (cluster: Cluster) => Rules;
  /** For tests: `supportedLevels` simulates another build, and `onEntry` inspects the state after each entry. */
  readonly supportedLevels?: (cluster: Cluster) => SupportedLevels;
  readonly onEntry?: (state: ServiceState, cluster: Cluster) => void;
  /** For simulations: called with the tables after each command, timer and migration. */
  readonly onChange?: ((tables: TableStore, version: number) => void) | undefined;
}

/**
 * Creates the service that runs a definition in a container. A module for `aeron-cluster` exports it like this:
 *
 * ```ts
 * export const createService = () => createTypedService(ledger);
 * ```
 */
export function createTypedService(service: Definition, options: MemberCredentials = {}): ClusteredService {
  checkDeclaration('createTypedService', options, ['credentialsSupplier']);
  return serviceOfRules({ ...options, rules: () => service.rules });
}

export function serviceOfRules(options: TypedServiceOptions): ClusteredService {
  let state: ServiceState;
  let requests: Requests;
  /** The components to close when the service stops. Empty if the start failed. */
  let closeables: readonly { close(): void }[] = [];
  /**
   * Whether a snapshot must be taken. Set after an operator accepts a message loss. Also set after an upgrade, so that
   * the next release can drop the previous version's code.
   */
  let isSnapshotNeeded = false;
  let cluster: Cluster;
  let rules: Rules;

  function run(): void {
    const announcer = new Announcer(cluster, state, options);
    /**
     * Installs `doBackgroundWork` only while a snapshot or a version announcement is pending, because a service that
     * has that method never idles.
     */
    const scheduleBackgroundWork = (needsSnapshot: boolean): void => {
      const next = nextVersion(rules, state);
      reportBlockedVersion(rules, state, cluster);
      let nextSnapshotRequestNs = Number.NEGATIVE_INFINITY;
      isSnapshotNeeded ||= needsSnapshot;
      service.doBackgroundWork = (nowNs) => {
        if (isSnapshotNeeded && nowNs >= nextSnapshotRequestNs) {
          nextSnapshotRequestNs = nowNs + SNAPSHOT_REQUEST_INTERVAL_NS;
          cluster.requestSnapshot();
        }
        if (next !== undefined || announcer.mayHaveAnnouncement) {
          return announcer.poll(next ?? NO_VERSION, nowNs);
        }
        announcer.close();
        if (!isSnapshotNeeded) {
          delete service.doBackgroundWork;
        }
        return 0;
      };
    };
    const audit = new AuditLog(cluster, state);
    requests = new Requests(cluster, state, rules, {
      run: (call, execute) => observer.run(call, execute),
      runTopicQuery: (name, respond) => observer.runTopicQuery(name, respond),
      onSwitch: scheduleBackgroundWork,
      onLossAccepted: () => scheduleBackgroundWork(true),
      runBuiltIn: (call, execute) => audit.run(call, execute),
      onChange: () => options.onChange?.(state.tables, state.scalars.version),
      onEntryEnd() {
        requests.time.onEntry();
        cluster.addToDigest(state.scalars.resultHash, !state.hasAmbiguousResults);
        options.onEntry?.(state, cluster);
        observer.onChange();
        if (service.doBackgroundWork === undefined && announcer.mayHaveAnnouncement) {
          scheduleBackgroundWork(false);
        }
      },
    });
    const observer = new Observer(cluster, state, requests);
    closeables = [announcer, observer];
    if (state.scalars.version > 0) {
      scheduleBackgroundWork(false);
    }
  }

  const service: ClusteredService = {
    hasTypedCalls: true,
    // The application version is unused: the state records its own version and feature level, and loading checks both.
    minReaderVersion: '0.0.1',
    async onStart(startedCluster, snapshot) {
      cluster = startedCluster;
      rules = options.rules(cluster);
      const yielder = new EventLoopYielder(cluster.aeron.platform);
      state = new ServiceState(cluster.files, options.supportedLevels?.(cluster), yielder);
      isSnapshotNeeded = false;
      if (snapshot !== undefined) {
        await loadState(state, snapshot, rules, cluster);
      }
      run();
    },
    onSessionMessage: (session, _timestamp, buffer, offset, length) =>
      requests.onMessage(session, decodeMessage(buffer, offset, length)),
    onSkippedMessage: (session, buffer, offset, length) =>
      session && requests.onSkippedMessage(session, decodeMessage(buffer, offset, length)),
    onQuery: (session, buffer, offset, length) => requests.onQuery(session, decodeMessage(buffer, offset, length)),
    onValidate: (session, buffer, offset, length, isDiskFull) =>
      requests.validation.validate(session, decodeMessage(buffer, offset, length), length, isDiskFull),
    onValidateEarly: (session, buffer, offset, length) =>
      requests.validation.validateEarly(session, decodeMessage(buffer, offset, length)),
    onStandbyQuery: (session, query) => requests.onStandbyQuery(session, decodeBounded(query.data), query),
    onTimerEvent: (timerId) => requests.onTimer(Number(timerId)),
    onSessionClose: (session) => requests.onSessionClose(session),
    onNewLeadershipTerm() {
      requests.time.onEntry();
      requests.onNewTerm();
      requests.onNewLeader();
      if (state.scalars.version === 0) {
        offerFirstVersion(cluster, rules, state.supportedLevels);
      }
    },
    onTakeSnapshot() {
      isSnapshotNeeded = false;
      requests.validation.onSnapshot();
      return { inBackground: state.snapshot(), maxMessageLength: MAX_SNAPSHOT_MESSAGE_LENGTH };
    },
    onTerminate() {
      for (const each of closeables) {
        each.close();
      }
    },
  };
  return service;
}

function offerFirstVersion(cluster: Cluster, rules: Rules, supportedLevels: SupportedLevels): void {
  const { host, files } = cluster.aeron.platform;
  const { config, environment, properties } = cluster.context;
  const { storageReserveBytes } = resolveSettings(reserveSetting, { environment, properties });
  const secret = Array.from({ length: SECRET_WORDS }, () => (host.randomInt32() >>> 0).toString(16).padStart(8, '0'));
  const firstVersion = {
    version: rules.version,
    schemaHash: schemaHashOf(rules),
    secret: secret.join(''),
    heapBytes: host.heapBytes,
    diskBytes: Math.min(Math.floor(files.totalSpace(config.clusterDirectoryName)), Number.MAX_SAFE_INTEGER),
    reserveBytes: storageReserveBytes || DEFAULT_RESERVE_BYTES,
    featureLevel: supportedLevels.newestLevel,
  };
  cluster.offerFromLeader(encode(firstVersionFields(firstVersion)));
}

/**
 * Decodes a client's message; undefined if it is invalid. An oversized batch of calls is invalid, because one valid
 * command in it could carry many invalid requests into the log.
 */
export function decodeMessage({ bytes }: AtomicBuffer, offset: number, length: number): unknown {
  const isOversizedBatch =
    length > MAX_LIST_LENGTH + LIST_SLACK_LENGTH && batchCallCount(bytes, offset, offset + length) > 1;
  return isOversizedBatch ? undefined : decodeBounded(bytes.subarray(offset, offset + length));
}

/** Decodes a call. If its input (the last field) has too many values, only the other fields are decoded. */
function decodeBounded(bytes: Uint8Array): unknown {
  if (bytes.length > MAX_MESSAGE_LENGTH) {
    return undefined;
  }
  if (bytes.length <= MAX_LIST_LENGTH + LIST_SLACK_LENGTH || !hasTooManyValues(bytes)) {
    return decode(bytes);
  }
  const marker = bytes[0] as number; // a MessagePack fixarray has its length in the four low bits
  const inputStart = skipPackedValues(bytes, 1, MAX_LIST_LENGTH, (marker & 0x0f) - 1);
  const otherFields =
    inputStart > MAX_LIST_LENGTH
      ? undefined
      : decode(Buffer.concat([Buffer.of(marker - 1), bytes.subarray(1, inputStart)]));
  return Array.isArray(otherFields) ? [...otherFields, UNDECODED_INPUT] : undefined;
}
