// SPDX-License-Identifier: Apache-2.0
/** Version of the messages between clients and members, as major.minor.patch in one number (0.3.0). */
export const CLUSTER_PROTOCOL_VERSION = (0 << 16) | (3 << 8) | 0;

/**
 * Version of the messages between members: canvass, votes and log positions (1.0.1). They are those of the reference
 * implementation, which is 1.0.0. The patch level tells that the sender stores a term before it reports positions in
 * it.
 */
export const MEMBER_PROTOCOL_VERSION = (1 << 16) | (0 << 8) | 1;
