// SPDX-License-Identifier: Apache-2.0
/**
 * Says to which cluster the sender of a message belongs. The reference's protocol has no field for that, so the stamp
 * follows each message between members. The reference neither reads nor sends it. See ADR 55.
 */
import { ClusterTimeUnit } from '@aeron/codecs/cluster';
import { formatVersion } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { hasOtherRules } from '../../config/app-version.ts';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import { formatDifference } from '../compatibility.ts';

export type StampedSettings = Pick<
  ConsensusModuleConfig,
  'appVersion' | 'appVersionValidator' | 'clusterId' | 'isAppVersionStrict' | 'members' | 'membersCheck' | 'timeUnit'
>;

/** Clock and history id are int64, the other fields int32. The marker fills two, so that no message looks like it. */
const OFFSETS = {
  clusterId: 0,
  appVersion: 4,
  timeUnit: 8,
  ids: 12,
  endpoints: 16,
  wallMs: 20,
  historyId: 28,
  marker: 36,
  markerEnd: 40,
} as const;
const STAMP_LENGTH = 44;
const MARKER = -0x2c51a3e7;
/** Replaces the hash of the endpoints if the sender accepts any. */
const ANY = 0;
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

export class ClusterStamp {
  readonly buffer = AtomicBuffer.allocate(STAMP_LENGTH);
  readonly #config: StampedSettings;

  constructor(config: StampedSettings) {
    const { appVersion, clusterId, members, membersCheck, timeUnit } = config;
    const endpoints = members.map(({ consensusEndpoint }) => consensusEndpoint);
    this.#config = config;
    this.buffer.putInt32(OFFSETS.clusterId, clusterId);
    this.buffer.putInt32(OFFSETS.appVersion, appVersion);
    this.buffer.putInt32(OFFSETS.timeUnit, ClusterTimeUnit[timeUnit]);
    this.buffer.putInt32(OFFSETS.ids, hashOf(members.map(({ id }) => id)));
    this.buffer.putInt32(OFFSETS.endpoints, membersCheck === 'ids' ? ANY : hashOf(endpoints));
    this.buffer.putInt32(OFFSETS.marker, MARKER);
    this.buffer.putInt32(OFFSETS.markerEnd, MARKER);
  }

  /** Each message tells the time of its sender, so a new leader knows that of a quorum before it appends an entry. */
  setWallMs(wallMs: number): void {
    this.buffer.putInt64Unaligned(OFFSETS.wallMs, Math.floor(wallMs));
  }

  setHistoryId(historyId: number): void {
    this.buffer.putInt64Unaligned(OFFSETS.historyId, historyId);
  }

  /** @returns how the sender differs from this member. Undefined if it does not, or if the message has no stamp. */
  difference(buffer: AtomicBuffer, offset: number, length: number): string | undefined {
    const start = offset + length - STAMP_LENGTH;
    if (!hasStamp(buffer, offset, length)) {
      return undefined;
    }
    for (let at = 0; at < OFFSETS.wallMs; at += Int32Array.BYTES_PER_ELEMENT) {
      if (buffer.getInt32(start + at) !== this.buffer.getInt32(at)) {
        return this.#compare(buffer, start);
      }
    }
    return undefined;
  }

  #compare(buffer: AtomicBuffer, start: number): string | undefined {
    const found = (field: keyof typeof OFFSETS): number => buffer.getInt32(start + OFFSETS[field]);
    const own = (field: keyof typeof OFFSETS): number => this.buffer.getInt32(OFFSETS[field]);
    if (found('clusterId') !== own('clusterId')) {
      return `another cluster id (aeron.cluster.id): found=${found('clusterId')} own=${own('clusterId')}`;
    }
    if (found('ids') !== own('ids')) {
      return 'other ids in its member list (aeron.cluster.members)';
    }
    if (found('endpoints') !== own('endpoints') && found('endpoints') !== ANY && own('endpoints') !== ANY) {
      return 'other consensus endpoints in its member list (aeron.cluster.members); if that is intended, set aeron.cluster.members.check=ids';
    }
    const difference = formatDifference(this.#config, { appVersion: found('appVersion'), timeUnit: found('timeUnit') });
    if (difference === undefined && hasOtherRules(this.#config, found('appVersion'))) {
      const versions = `found=${formatVersion(found('appVersion'))} own=${formatVersion(own('appVersion'))}`;
      return `another minor version of the services (aeron.cluster.app.version): ${versions}; such an upgrade needs "cluster-tool shutdown"`;
    }
    return difference;
  }
}

export function hasStamp(buffer: AtomicBuffer, offset: number, length: number): boolean {
  const start = offset + length - STAMP_LENGTH;
  return (
    start >= offset &&
    buffer.getInt32(start + OFFSETS.marker) === MARKER &&
    buffer.getInt32(start + OFFSETS.markerEnd) === MARKER
  );
}

/** The wall clock of the sender of a stamped message. */
export function stampedWallMs(buffer: AtomicBuffer, offset: number, length: number): number {
  return buffer.getInt64Unaligned(offset + length - STAMP_LENGTH + OFFSETS.wallMs);
}

/** @returns `NO_HISTORY` if the message has no stamp. */
export function stampedHistoryId(buffer: AtomicBuffer, offset: number, length: number): number {
  const at = offset + length - STAMP_LENGTH + OFFSETS.historyId;
  return hasStamp(buffer, offset, length) ? buffer.getInt64Unaligned(at) : NO_HISTORY;
}

/** FNV-1a. It finds mistakes, and is no defence against an attacker. */
function hashOf(values: readonly (string | number)[]): number {
  let hash = FNV_OFFSET;
  for (const byte of Buffer.from(values.join())) {
    hash = Math.imul(hash ^ byte, FNV_PRIME);
  }
  return hash === ANY ? 1 : hash;
}
