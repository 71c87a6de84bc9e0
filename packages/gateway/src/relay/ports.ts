// SPDX-License-Identifier: Apache-2.0
/** What the relay needs from the sockets on one side, and from the cluster on the other. */

/** The client's end of a connection: a WebSocket, or a pipe to a client in this thread. */
export interface Peer {
  /** The bytes that `send` has taken, and that have not left this process. */
  readonly bufferedLength: number;
  /** The peer may keep the frame, but must not change it. It must not call the connection before it returns. */
  send(frame: Uint8Array): void;
  /** Stops the delivery of frames. Those that were read already may still come. */
  pause(): void;
  resume(): void;
  /** The relay has sent `refused`, and has forgotten the connection. What is buffered must be freed soon. */
  close(): void;
}

/** The relay's end of a connection. */
export interface Connection {
  /** Takes each frame of the client but `open`. The relay may keep it. */
  onFrame(frame: Uint8Array): void;
  /** Ends the session of the connection. The peer is not called again. Idempotent. */
  close(): void;
}

/** The relay, as the servers for WebSocket and HTTP see it. */
export interface Entrance {
  /** Why the gateway can't reach a leader. Undefined while it can. */
  readonly obstacle: string | undefined;
  /**
   * Opens a session for a client whose token has been checked. The peer then gets `ready`, `away` or `refused`.
   *
   * @param caller the name in the token. It is empty if the gateway needs no tokens.
   */
  accept(caller: string, peer: Peer): Connection;
}
