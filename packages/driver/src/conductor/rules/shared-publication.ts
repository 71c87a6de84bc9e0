// SPDX-License-Identifier: Apache-2.0
/** Decides whether a client can share an existing publication: the parameters in its URI must agree. Pure. */

import type { ChannelUri } from '@aeron/codecs/internal';
import type { PublicationParams, SharedPublication } from './publication-params.ts';

/**
 * @returns an error message for the first parameter in the URI that differs, or undefined.
 * @source aeron-driver/PublicationParams
 */
export function sharedPublicationMismatch(
  uri: ChannelUri,
  requested: PublicationParams,
  existing: SharedPublication,
): string | undefined {
  const candidates: readonly [name: string, existing: number, requested: number | undefined][] = [
    ['mtu', existing.params.mtuLength, requested.mtuLength],
    ['term-length', existing.params.termLength, requested.termLength],
    ['session-id', existing.sessionId, requested.sessionId],
    ['init-term-id', existing.start.initialTermId, requested.position?.initialTermId],
    ['term-id', existing.start.termId, requested.position?.termId],
    ['term-offset', existing.start.termOffset, requested.position?.termOffset],
  ];
  const mismatch = candidates.find(([name, has, wants]) => uri.get(name) !== undefined && has !== wants);
  return mismatch === undefined
    ? undefined
    : `existing publication has different '${mismatch[0]}': existing=${mismatch[1]} requested=${mismatch[2]} ` +
        `existingChannel=${existing.channel} channel=${uri.toString()}`;
}
