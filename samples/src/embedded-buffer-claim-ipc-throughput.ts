// SPDX-License-Identifier: Apache-2.0
/**
 * Like embedded-ipc-throughput, but writes messages directly into the log instead of copying them.
 *
 * @source aeron-samples/EmbeddedBufferClaimIpcThroughput, aeron-samples/EmbeddedExclusiveBufferClaimIpcThroughput
 */
import { BufferClaim } from '@aeron/client';
import { runThroughput } from './embedded/throughput.ts';

await runThroughput({
  name: 'embedded-buffer-claim-ipc-throughput',
  description: 'Measures how many claimed messages per second pass through shared memory.',
  module: import.meta.url,
  sender: (publication, messageLength) => {
    const claim = new BufferClaim();
    return (index) => {
      const result = publication.tryClaim(messageLength, claim);
      if (result > 0) {
        claim.putInt32(0, index);
        claim.commit();
      }
      return result;
    };
  },
});
