// SPDX-License-Identifier: Apache-2.0
/**
 * Checks at start the channels on which other archives reach this one. They are first used by a replication, often
 * during a failover. Problems are only warnings, because the archive can still record and replay.
 */
import type { Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, toError } from '@aeron/core/internal';
import type { Session } from '../conductor/sessions.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';

const PROPERTIES = {
  replicationChannel: 'aeron.archive.replication.channel',
  replicationResponseChannel: 'aeron.archive.control.response.channel',
} as const;
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/i;
const WILDCARD = /^(0\.0\.0\.0|\[::\])$/;
const MULTICAST = /^((22[4-9]|23\d)(\.\d+){3}$|\[ff)/i;

/** @param notice called for channels that work on this machine only. That may be intended. */
export function checkEndpoints(dependencies: ConductorDependencies, notice: (text: string) => void): void {
  const { config, sessions } = dependencies;
  const controlHost = config.controlChannelEnabled ? hostOf(config.controlChannel) : undefined;
  const isPublic = controlHost !== undefined && !LOOPBACK.test(controlHost);
  for (const name of ['replicationChannel', 'replicationResponseChannel'] as const) {
    const host = hostOf(config[name]) ?? '';
    const setting = `${PROPERTIES[name]}=${config[name]}`;
    const isLocal = LOOPBACK.test(host) || WILDCARD.test(host);
    if (isLocal && isPublic) {
      notice(`to replicate from another machine, set an address at which it can reach this one: ${setting}`);
    }
    // The control channel is bound already.
    if (!isLocal && host !== '' && host !== controlHost && !MULTICAST.test(host)) {
      sessions.add(new BindCheck(dependencies, host, setting));
    }
  }
}

function hostOf(channel: string): string | undefined {
  return ChannelUri.parse(channel).get('endpoint')?.replace(/:\d+$/, '');
}

/**
 * Lets the media driver resolve and bind a host. It takes any free port, so that it is never in the way of a
 * replication.
 */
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
      const problem = `replication will fail: the endpoint must be an address of this machine: ${this.#setting}`;
      throw new AeronError('ARCHIVE', `${problem}: ${toError(cause).message}`, { category: 'WARN', cause });
    }
  }

  close(): void {
    this.#subscription.cancel();
  }
}
