// SPDX-License-Identifier: Apache-2.0
/** For the gateway's thread, which alone loads the libraries for HTTP, WebSocket and tokens. Not a stable API. */

export { listen } from './listener/listen.ts';
export { Relay } from './relay/relay.ts';
