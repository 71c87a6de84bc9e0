// SPDX-License-Identifier: Apache-2.0
/** Settings for what peers can make the driver spend. `LIMITS` says what happens at each limit. */
import { boolean, integer, settingsTable, size } from '@aeron/core/internal';

export const peerSettings = settingsTable(
  {
    peerMaxTermLength: size({
      property: 'aeron.driver.peer.max.term.length',
      default: '128m',
      min: '64k',
      max: '1g',
      doc: 'Longest term of an image, and of a publication that a peer has asked for. The default allows the longest messages.',
    }),
    peerMaxMemory: size({
      property: 'aeron.driver.peer.max.memory',
      min: '1m',
      doc: 'Shared memory that the logs of one peer may hold. Default: 1g, but at most a quarter of the file system.',
    }),
    peerMaxStreams: integer({
      property: 'aeron.driver.peer.max.streams',
      min: 1,
      doc: 'Images of one peer, together with the publications that it has asked for. Default: one for each 16 counters, which is 4096.',
    }),
    allPeersMaxStreams: integer({
      property: 'aeron.driver.all.peers.max.streams',
      min: 1,
      doc: 'The same for all peers together. Default: twice the limit for one peer.',
    }),
    peerSparseFile: boolean({
      property: 'aeron.driver.peer.sparse.file',
      doc: 'Whether the logs of these streams are sparse. Default: as `termBufferSparseFile`, but a small file system does not change it.',
    }),
  },
  'Limits for peers',
);
