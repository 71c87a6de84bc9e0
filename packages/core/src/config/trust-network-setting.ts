// SPDX-License-Identifier: Apache-2.0
/** The setting that lets a server listen on the network without keys. The archive and the cluster share it. */
import { boolean } from './setting-kinds.ts';

export const trustNetworkSetting = boolean({
  property: 'aeron.security.trust.network',
  isBasic: true,
  default: false,
  doc:
    'Lets an archive or a cluster member listen beyond loopback without keys, which Java and C peers need. ' +
    'Anyone who can reach its ports can then read, change and delete its data.',
});
