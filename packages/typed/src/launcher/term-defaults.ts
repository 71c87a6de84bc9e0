// SPDX-License-Identifier: Apache-2.0
/** The default term lengths of a typed service and its clients. */
import type { NodeSources } from '@aeron/cluster/internal-launcher';
import { scaledTermLength } from '@aeron/codecs/internal';

/** The maximum message size is 1/8 of the term length. This length fits the largest value of a typed call. */
const TYPED_TERM_LENGTH = 4 * 1024 ** 2;
/** The cluster log uses longer terms, because a follower that falls behind them must catch up from the archive. */
const TYPED_LOG_TERM_LENGTH = 16 * 1024 ** 2;

/**
 * Returns the term lengths of a typed service and its clients. A fast stream keeps all three terms in memory, so Java
 * Aeron's default lengths would take 288 MiB on a leader with one busy client. See
 * docs/internals/typed-services.md#topics.
 *
 * @param totalSpace the maximum total size of the files in the driver's directory, in bytes.
 */
export function typedTermDefaults(totalSpace: number): NodeSources['properties'] {
  const maxLength = scaledTermLength(totalSpace) ?? Number.POSITIVE_INFINITY;
  return {
    'aeron.term.buffer.length': String(Math.min(TYPED_TERM_LENGTH, maxLength)),
    'aeron.cluster.log.channel': `aeron:udp?term-length=${Math.min(TYPED_LOG_TERM_LENGTH, maxLength)}`,
  };
}
