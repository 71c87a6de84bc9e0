// SPDX-License-Identifier: Apache-2.0
/**
 * Derives a client's permissions in an archive from its security key, without I/O. An authorisation service can only
 * remove permissions, and only a grant adds them. See docs/internals/archive.md#permissions.
 */

import type { AuthorisationSubject } from '@aeron/client/low-level';
import { type ChannelUri, type Identity, keyNameOf, keyRoleOf, uriParameter } from '@aeron/codecs/internal';
import { type MessageText, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { type Grant, KEYLESS_CLIENT_NAME, parseGrant } from '../../config/grants.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { ownerOf } from '../../storage/recording-owner.ts';

/** A recording, or a subscription that makes recordings. */
export interface OwnedResource {
  readonly streamId: number;
  readonly owner: string | undefined;
}

export function toOwnedResource(recording: RecordingDescriptor): OwnedResource {
  return { streamId: recording.streamId, owner: ownerOf(recording) };
}

export function subjectOf(recording: RecordingDescriptor, channel?: string): AuthorisationSubject {
  const { recordingId, streamId, originalChannel } = recording;
  return { streamId, channel, recording: { recordingId, channel: originalChannel, owner: ownerOf(recording) } };
}

/** Channel parameters that would let a channel use a socket or a stream that another client opened. */
const SHARING_PARAMETERS = ['tags', 'response-correlation-id'];

export class Permissions {
  /**
   * The owner name of the client's recordings. Undefined for an unrestricted client: a cluster member, a local client,
   * or any client if the driver uses no security keys.
   */
  readonly name: string | undefined;
  readonly #identity: Identity;
  readonly #isReplica: boolean;
  readonly #grants: readonly Grant[];

  /** @param hasKeys whether the archive's driver uses security keys. */
  constructor(identity: Identity, hasKeys: boolean, grants: readonly string[]) {
    const role = keyRoleOf(identity);
    const isUnrestricted = !hasKeys || role === 'member' || identity.startsWith('local:');
    this.name = isUnrestricted ? undefined : (keyNameOf(identity) ?? KEYLESS_CLIENT_NAME);
    this.#identity = identity;
    this.#isReplica = role === 'replica';
    this.#grants = grants.flatMap((text) => parseGrant(text) ?? []).filter(({ keyName }) => keyName === this.name);
  }

  get isUnrestricted(): boolean {
    return this.name === undefined;
  }

  /** Whether the client shares the archive's media driver. Only local clients may refer to directories on this host. */
  get isLocal(): boolean {
    return this.#identity.startsWith('local:');
  }

  /** Whether the client may read every recording. Bounded replays also require this permission. */
  get readsAll(): boolean {
    return this.isUnrestricted || this.#isReplica;
  }

  get mayRecord(): boolean {
    return !this.#isReplica;
  }

  readonly mayRead = (resource: OwnedResource): boolean =>
    this.readsAll || resource.owner === this.name || this.#grants.some((grant) => grantCovers(grant, resource));

  readonly mayChange = (resource: OwnedResource): boolean =>
    this.isUnrestricted ||
    (this.mayRecord && resource.owner === this.name) ||
    this.#grants.some((grant) => grant.mayChange && grantCovers(grant, resource));

  /** Whether this client may stop a replay that the client `starter` started. Anonymous clients match by address. */
  mayStopReplayOf(starter: Identity | undefined): boolean {
    return this.isUnrestricted || starter === this.#identity;
  }

  /**
   * Restricts a channel that the archive opens on behalf of the client, so that the client gains no access that it
   * would not have directly. The caller adds the parameter `owner`, which makes the driver exchange data only with the
   * client's security key.
   *
   * @throws ArchiveError UNAUTHORISED_ACTION.
   */
  restrictChannel(uri: ChannelUri): void {
    if (this.isUnrestricted) {
      return;
    }
    const reject = (problem: string): never => this.reject(withFields`${problem}: channel=${uri}`);
    if (!uri.isUdp || uri.prefix) {
      reject("this client cannot use shared memory on the archive's host. Specify a UDP channel");
    }
    const sharingParameter = SHARING_PARAMETERS.find((name) => uri.containsKey(name));
    if (sharingParameter !== undefined || typeof uriParameter(uri, 'sessionId') === 'string') {
      reject(
        `this client cannot refer to other channels of the archive's driver by ${sharingParameter ?? 'a session tag'}`,
      );
    }
    const isKeyless = this.name === KEYLESS_CLIENT_NAME;
    const security = uriParameter(uri, 'security');
    if (security !== undefined && (security === 'off') !== isKeyless) {
      reject(
        isKeyless
          ? "this client cannot use the archive's key to encrypt a channel, because the client connected without a key"
          : 'this client cannot ask the archive to use an unencrypted channel',
      );
    }
    // Use the client's `security` value. A replica subscribes with `members`, and would reject `clients`.
    uri.put('security', isKeyless ? 'off' : this.#isReplica ? 'members' : 'clients');
  }

  /** @throws ArchiveError UNAUTHORISED_ACTION, always. */
  reject(problem: MessageText): never {
    throw new ArchiveError('UNAUTHORISED_ACTION', withFields`unauthorised action by ${this.#identity}: ${problem}`);
  }
}

function grantCovers({ owner, streamId }: Grant, resource: OwnedResource): boolean {
  return (
    (owner === undefined || owner === resource.owner) && (streamId === undefined || streamId === resource.streamId)
  );
}
