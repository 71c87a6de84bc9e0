// SPDX-License-Identifier: Apache-2.0
/** Startup checks of the archive id and the channels. */

import type { Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ARCHIVE_COUNTERS, ChannelUri } from '@aeron/codecs/internal';
import { AeronError, type ComponentLogger, isLoopback, readCounters, toError, withFields } from '@aeron/core/internal';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';

// Reports another archive with the same id on the same media driver, because clients would confuse the recording
// positions of the two. Unlike Java Aeron's archive, this one still starts. Otherwise a killed archive could not
// restart until the driver had freed the dead process's counters.

/** How long to wait for a dead archive's counters to be freed: several times the default client liveness timeout. */
const COUNTER_RELEASE_TIMEOUT_NS = 60e9;

export class ArchiveIdCheck implements Session {
  isDone: boolean;
  readonly isDormant = true;
  readonly #dependencies: ConductorDependencies;
  readonly #deadlineNs: number;

  constructor(dependencies: ConductorDependencies) {
    this.#dependencies = dependencies;
    this.#deadlineNs = dependencies.platform.clock.nanoTime() + COUNTER_RELEASE_TIMEOUT_NS;
    this.isDone = !this.#isIdDuplicated();
  }

  doWork(nowNs: number): number {
    if (nowNs < this.#deadlineNs) {
      return 0;
    }
    this.isDone = true;
    if (this.#isIdDuplicated()) {
      const problem =
        'another archive on this media driver has the same id: give each archive a unique aeron.archive.id';
      throw new AeronError('ARCHIVE', withFields`${problem}: archiveId=${this.#dependencies.archiveId}`);
    }
    return 1;
  }

  close(): void {}

  #isIdDuplicated(): boolean {
    const { aeron, archiveId } = this.#dependencies;
    const counters = aeron.countersReader;
    const ids = readCounters(counters, ARCHIVE_COUNTERS.MAX_WRITE_TIME.typeId, (id) =>
      counters.getCounterKey(id).getBigInt64(0),
    );
    return ids.filter((id) => id === archiveId).length > 1;
  }
}

// At startup, checks the channels on which other archives reach this archive. Otherwise a wrong channel would be
// noticed only at the first replication, which is often during a failover. Problems are only warnings, because the
// archive can still record and replay.

const CHANNEL_PROPERTY_NAMES = {
  replicationChannel: 'aeron.archive.replication.channel',
  replicationResponseChannel: 'aeron.archive.control.response.channel',
} as const;
const WILDCARD_PATTERN = /^(0\.0\.0\.0|\[::\])$/;
const MULTICAST_PATTERN = /^((22[4-9]|23\d)(\.\d+){3}$|\[ff)/i;

/** Warns about replication channels that work only on this machine, and checks that the others can be bound. */
export function checkEndpoints(dependencies: ConductorDependencies, logger: ComponentLogger): void {
  const { config, sessions } = dependencies;
  const controlHost = config.controlChannelEnabled ? hostOf(config.controlChannel) : undefined;
  const acceptsRemoteClients = controlHost !== undefined && !isLoopback(controlHost);
  for (const name of ['replicationChannel', 'replicationResponseChannel'] as const) {
    const host = hostOf(config[name]) ?? '';
    const setting = `${CHANNEL_PROPERTY_NAMES[name]}=${config[name]}`;
    const isLoopbackOrWildcard = isLoopback(host) || WILDCARD_PATTERN.test(host);
    if (isLoopbackOrWildcard && acceptsRemoteClients) {
      logger.log(
        'SETTINGS',
        `to replicate from a remote archive, replace the loopback or wildcard address in this setting with one that the remote archive can reach: ${setting}`,
      );
    }
    // The host of the control channel needs no check, because the driver has already bound it.
    if (!isLoopbackOrWildcard && host !== '' && host !== controlHost && !MULTICAST_PATTERN.test(host)) {
      sessions.add(new BindCheck(dependencies, host, setting));
    }
  }
}

function hostOf(channel: string): string | undefined {
  return ChannelUri.parse(channel).get('endpoint')?.replace(/:\d+$/, '');
}

/** Checks that the media driver can resolve and bind a host. Uses an ephemeral port to avoid conflicts. */
class BindCheck implements Session {
  isDone = false;
  readonly #subscription: PendingResource<Subscription>;
  readonly #setting: string;

  constructor({ aeron, config }: ConductorDependencies, host: string, setting: string) {
    this.#subscription = addSubscription(aeron, `aeron:udp?endpoint=${host}:0`, config.replicationResponseStreamId);
    this.#setting = setting;
  }

  doWork(nowNs: number): number {
    try {
      this.isDone = this.#subscription.poll(nowNs) !== undefined;
      return 0;
    } catch (cause) {
      const problem = `replication will fail: the endpoint must be an address of this machine, but the one in this setting could not be bound: ${this.#setting}`;
      throw new AeronError('ENDPOINT_UNAVAILABLE', `${problem}: ${toError(cause).message}`, { cause });
    }
  }

  close(): void {
    this.#subscription.cancel();
  }
}
