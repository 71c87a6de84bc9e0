// SPDX-License-Identifier: Apache-2.0
/** The default term lengths of a typed service and its clients. */
import type { NodeSources } from '@aeron/cluster/internal-launcher';
import { scaledTermLength } from '@aeron/codecs/internal';

/**
 * A message may take an eighth of a term. With this term length, that is enough for the largest value of a typed call.
 */
const TYPED_TERM_LENGTH = 4 * 1024 ** 2;
/** The log's terms are larger, because a follower that lags beyond them must catch up from the archive. */
const TYPED_LOG_TERM_LENGTH = 16 * 1024 ** 2;

/**
 * Returns the term lengths of a typed service and its clients. A fast stream keeps all three terms in memory, so Java
 * Aeron's default lengths would take 288 MiB on a leader with one busy client. See
 * docs/internals/typed-services.md#topics.
 *
 * @param totalSpace the bytes that the files of the driver's directory may take.
 */
export function typedTermDefaults(totalSpace: number): NodeSources['properties'] {
  const maxLength = scaledTermLength(totalSpace) ?? Number.POSITIVE_INFINITY;
  return {
    'aeron.term.buffer.length': String(Math.min(TYPED_TERM_LENGTH, maxLength)),
    'aeron.cluster.log.channel': `aeron:udp?term-length=${Math.min(TYPED_LOG_TERM_LENGTH, maxLength)}`,
  };
}
