// SPDX-License-Identifier: Apache-2.0
/** The position at which a stream starts, if the URI sets it with `init-term-id`, `term-id` and `term-offset`. Pure. */
import { type ChannelUri, startPositionProblem, uriParameter } from '@aeron/codecs/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';

export interface StreamPosition {
  readonly initialTermId: number;
  readonly termId: number;
  /** The offset in the term, in bytes. It is a multiple of the frame alignment. */
  readonly termOffset: number;
}

/**
 * Reads the start position of a stream from the URI parameters `init-term-id`, `term-id` and `term-offset`.
 *
 * @param termLength the term length in bytes; undefined if the publisher chooses it.
 * @returns undefined when the URI contains none of the three parameters.
 * @throws AeronError INVALID_URI unless all three are valid and consistent.
 */
export function streamPosition(uri: ChannelUri, termLength: number | undefined): StreamPosition | undefined {
  const initialTermId = uriParameter(uri, 'initialTermId');
  const termId = uriParameter(uri, 'termId');
  const termOffset = uriParameter(uri, 'termOffset');
  const problem = startPositionProblem({ initialTermId, termId, termOffset, termLength });
  if (problem !== undefined) {
    throwInvalidUri(uri, problem);
  }
  return initialTermId === undefined || termId === undefined || termOffset === undefined
    ? undefined
    : { initialTermId, termId, termOffset };
}
