// SPDX-License-Identifier: Apache-2.0
/**
 * Tokens for replays over response channels. The archive sends such a replay in response to the publication that
 * carried the request. The client therefore sends the request on a separate publication, outside its control session.
 * The token tells the archive which control session the request belongs to.
 */

import type { PeerQuotas } from '@aeron/codecs/internal';
import { NS_PER_MS, type Platform, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ControlSession } from '../control/control-session.ts';

const NO_REPLAY_TOKEN = -1n;

const WORD_BITS = 32n;

/** Returns the request's replay token if the replay uses a response channel, and undefined otherwise. */
export function tokenOf(request: {
  readonly replayToken?: bigint;
  readonly replayChannel?: string;
}): bigint | undefined {
  const { replayToken = NO_REPLAY_TOKEN, replayChannel = '' } = request;
  return replayToken !== NO_REPLAY_TOKEN && replayChannel.includes('control-mode=response') ? replayToken : undefined;
}

interface IssuedToken {
  readonly session: ControlSession;
  readonly recordingId: number | bigint;
  readonly deadlineNs: number;
}

export class ReplayTokens {
  readonly #platform: Pick<Platform, 'clock' | 'host'>;
  readonly #lifetimeNs: number;
  readonly #quotas: PeerQuotas;
  readonly #issuedTokens = new Map<bigint, IssuedToken>();

  constructor(platform: Pick<Platform, 'clock' | 'host'>, lifetimeNs: number, quotas: PeerQuotas) {
    this.#quotas = quotas;
    this.#platform = platform;
    this.#lifetimeNs = lifetimeNs;
  }

  /** Issues a token for replays of one recording. @throws ArchiveError GENERIC if the client exceeds its rate limit. */
  issue(session: ControlSession, recordingId: number | bigint): bigint {
    const nowNs = this.#platform.clock.nanoTime();
    const { identity } = session.info.image;
    if (!this.#quotas.consume(identity, nowNs / NS_PER_MS)) {
      throw new ArchiveError(
        'GENERIC',
        withFields`the client requested too many replay tokens in one second: identity=${identity}: retry later`,
      );
    }
    for (const [token, { deadlineNs }] of this.#issuedTokens) {
      if (deadlineNs >= nowNs) {
        break; // all further tokens were issued later, so they have not expired either
      }
      this.#issuedTokens.delete(token);
    }
    const token = this.#generateUniqueToken();
    this.#issuedTokens.set(token, { session, recordingId, deadlineNs: nowNs + this.#lifetimeNs });
    return token;
  }

  /** Returns the session to which the token was issued; undefined if the token is not valid for this recording. */
  sessionOf(token: bigint, recordingId: number | bigint): ControlSession | undefined {
    const issued = this.#issuedTokens.get(token);
    const isValid =
      issued?.recordingId === recordingId &&
      issued.deadlineNs >= this.#platform.clock.nanoTime() &&
      !issued.session.isDone;
    return isValid ? issued.session : undefined;
  }

  #generateUniqueToken(): bigint {
    const { host } = this.#platform;
    const token = (BigInt(host.randomInt32()) << WORD_BITS) | BigInt(host.randomInt32() >>> 0);
    return token === NO_REPLAY_TOKEN || this.#issuedTokens.has(token) ? this.#generateUniqueToken() : token;
  }
}
