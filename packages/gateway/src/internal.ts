// SPDX-License-Identifier: Apache-2.0
/** The entry point for sister packages. */

export type { Connection, Entrance, Peer } from './relay/ports.ts';
