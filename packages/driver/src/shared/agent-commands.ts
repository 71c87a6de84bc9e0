// SPDX-License-Identifier: Apache-2.0
/**
 * The commands between the driver's agents. They are plain data, because agents can run in different threads. State
 * that changes often is in counters, logs and shared-state/ instead.
 *
 * `endpointId`, `destinationId` and `registrationId` are unique in the driver.
 */

import type { Identity } from '@aeron/codecs/internal';
import type { ErrorData, SocketAddress } from '@aeron/core/internal';
import type { AddressRequest } from '../channels/address-resolution.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { PublicationParams } from '../rules/publication-params.ts';
import type { PathValues } from '../status/path-counters.ts';

/** The id that represents an absent counter. */
export const NO_COUNTER = -1;
/** The `destinationId` that refers to the endpoint itself, rather than to one of its destinations. */
export const ENDPOINT_ITSELF = -1;
/** The maximum number of commands per pass. The limit keeps commands from delaying an agent's other work. */
export const COMMAND_DRAIN_LIMIT = 1;

/** Socket buffer lengths in bytes; 0 means the operating system's default. */
export interface SocketBufferLengths {
  readonly socketSendBufferLength: number;
  readonly socketReceiveBufferLength: number;
}

/** A channel endpoint for the sender or the receiver. */
interface EndpointSpec extends SocketBufferLengths {
  readonly endpointId: number;
  readonly channel: UdpChannel;
}

/** A destination of an endpoint, or `ENDPOINT_ITSELF`. */
interface Destination {
  readonly endpointId: number;
  readonly destinationId: number;
}

/** A session of a stream at a receive channel endpoint. */
interface EndpointSession<SessionId = number> {
  readonly endpointId: number;
  readonly streamId: number;
  readonly sessionId: SessionId;
}

/** A network publication for the sender, with all of its parameters. The sender maps the log itself. */
export interface SenderPublicationSpec extends PublicationParams {
  readonly registrationId: number;
  readonly endpointId: number;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly initialTermId: number;
  readonly logPath: string;
  /** The slot index of the publication's `SharedPublicationState`. */
  readonly stateIndex: number;
  readonly senderPositionCounterId: number;
  readonly senderLimitCounterId: number;
  readonly senderBackPressureCounterId: number;
  readonly senderNaksReceivedCounterId: number;
  /** The id of the counter `fc-receivers`, or -1 if there is none. */
  readonly flowControlReceiversCounterId: number;
  /** The `fc` parameter, or undefined for the configured strategy. */
  readonly flowControl: string | undefined;
  readonly isMulticastSemantics: boolean;
  /** Whether datagrams may be longer than the MTU, if the path allows that. */
  readonly followsPath: boolean;
}

/** Conductor → sender. */
export type SenderCommand =
  /** `destinationsCounterId` is the id of the counter `mdc-num-dest`, or -1 if there is no such counter. */
  | ({ readonly kind: 'open-send-endpoint'; readonly destinationsCounterId: number } & EndpointSpec)
  | { readonly kind: 'close-send-endpoint'; readonly endpointId: number }
  | { readonly kind: 'add-publication'; readonly publication: SenderPublicationSpec }
  | { readonly kind: 'remove-publication'; readonly registrationId: number }
  | {
      readonly kind: 'add-send-destination';
      readonly endpointId: number;
      readonly destinationId: number;
      readonly uri: string;
      /** The resolved address; undefined if the host name could not be resolved. */
      readonly address: SocketAddress | undefined;
    }
  | {
      readonly kind: 'remove-send-destination';
      readonly endpointId: number;
      readonly uri: string;
      /** The address that the URI resolves to. It identifies a destination that was added under another host name. */
      readonly address?: SocketAddress | undefined;
    }
  | ({ readonly kind: 'remove-send-destination-by-id' } & Destination)
  | {
      readonly kind: 'send-endpoint-resolved';
      readonly endpointId: number;
      /** The `host:port` that was resolved again. */
      readonly endpoint: string;
      readonly address: SocketAddress;
    };

/** Properties of a stream from its SETUP frame. */
export interface ImageSetup extends EndpointSession {
  /** Index of the transport that received the frame. */
  readonly transportIndex: number;
  readonly initialTermId: number;
  readonly activeTermId: number;
  readonly termOffset: number;
  readonly termLength: number;
  readonly mtuLength: number;
  readonly setupFlags: number;
  readonly controlAddress: SocketAddress;
  readonly sourceAddress: SocketAddress;
  /** The peer that sent the frame. */
  readonly identity: Identity;
}

/** The reason for rejecting a SETUP, and the address to which that rejection is sent. */
export interface SetupRejection extends Pick<ImageSetup, 'transportIndex' | 'controlAddress'> {
  readonly reason: string;
}

/** An image for the receiver, which maps the log itself. */
export interface ReceiverImageSpec extends ImageSetup {
  readonly correlationId: number;
  readonly logPath: string;
  /** The slot index of the image's `SharedImageState`. */
  readonly stateIndex: number;
  readonly hwmCounterId: number;
  readonly rebuildPositionCounterId: number;
  readonly naksSentCounterId: number;
  readonly isReliable: boolean;
  readonly initialWindowLength: number;
  /**
   * The maximum window of congestion control. A duplicate packet proves that its transport is alive only if it is at
   * most this many bytes behind the position of the last status message.
   */
  readonly maxWindowLength: number;
}

/** Conductor → receiver. */
export type ReceiverCommand =
  | ({ readonly kind: 'open-receive-endpoint'; readonly receiverId: bigint } & EndpointSpec)
  | { readonly kind: 'close-receive-endpoint'; readonly endpointId: number }
  /** If `sessionId` is undefined, the command applies to all sessions. */
  | ({ readonly kind: 'add-interest' } & EndpointSession<number | undefined>)
  | ({ readonly kind: 'remove-interest' } & EndpointSession<number | undefined>)
  /** Requests a SETUP, for a subscription to one session whose channel has an explicit control address. */
  | ({ readonly kind: 'request-setup' } & EndpointSession)
  | { readonly kind: 'add-image'; readonly image: ReceiverImageSpec }
  /** The response to `create-image` if the conductor did not create the image. */
  | ({ readonly kind: 'setup-rejected'; readonly rejection?: SetupRejection } & EndpointSession)
  | ({ readonly kind: 'remove-cool-down' } & EndpointSession)
  | ({ readonly kind: 'add-receive-destination'; readonly channel: UdpChannel } & Destination)
  | ({ readonly kind: 'remove-receive-destination' } & Destination)
  | { readonly kind: 'change-path'; readonly endpointId: number; readonly target: string; readonly isAdded: boolean }
  | { readonly kind: 'path-resolved'; readonly target: string; readonly address: SocketAddress | undefined }
  | { readonly kind: 'reject-image'; readonly correlationId: number; readonly reason: string }
  /**
   * Frees the memory pages of an image's log from position `start` to `end`, which are in the same term. The pages are
   * kept if packets have already reached that range.
   */
  | { readonly kind: 'discard-pages'; readonly correlationId: number; readonly start: number; readonly end: number }
  /**
   * Tells the receiver that a response publication exists for this image. The receiver sends the publication's session
   * id in RSP_SETUP frames until that publication is connected.
   */
  | {
      readonly kind: 'response-session';
      readonly correlationId: number;
      readonly responseSessionId: number | undefined;
    }
  | ({ readonly kind: 'receive-endpoint-resolved'; readonly address: SocketAddress } & Destination);

/** Sender, receiver → conductor. */
export type ConductorCommand =
  /** The values for the counters of a path. Without them, its counters are freed. */
  | { readonly kind: 'path-report'; readonly name: string; readonly values: PathValues | undefined }
  /** The sockets are open. */
  | ({ readonly kind: 'endpoint-opened'; readonly localAddress: SocketAddress } & Destination & SocketBufferLengths)
  | ({ readonly kind: 'endpoint-failed'; readonly message: string; readonly osCode: string } & Destination)
  /** The agent has released the endpoint, so the conductor can free its counters. */
  | { readonly kind: 'endpoint-closed'; readonly endpointId: number }
  | ({ readonly kind: 'destination-closed' } & Destination)
  /** The response to each command that adds or removes a destination of a publication, even if the command failed. */
  | { readonly kind: 'send-destinations-changed' }
  | { readonly kind: 'publication-released'; readonly registrationId: number }
  | { readonly kind: 'image-released'; readonly correlationId: number; readonly wasOverrun?: true }
  | ({ readonly kind: 'create-image' } & ImageSetup)
  /** No packets were received within the re-resolution interval, so the host name must be resolved again. */
  | {
      readonly kind: 're-resolve';
      readonly side: 'send' | 'receive';
      readonly endpointId: number;
      readonly destinationId: number;
      readonly endpoint: string;
      readonly address: SocketAddress | undefined;
    }
  /** Requests the resolution of a host name in a channel's `path-to` parameter. The response is `path-resolved`. */
  | { readonly kind: 'resolve-path'; readonly target: string; readonly isRepeated: boolean }
  /** The endpoint's socket has tried to reconnect to a new address. `isConnected` says whether that succeeded. */
  | { readonly kind: 'send-endpoint-moved'; readonly endpointId: number; readonly isConnected: boolean }
  /** An ERR frame from an active receiver. */
  | {
      readonly kind: 'publication-error';
      readonly registrationId: number;
      readonly destinationId: number;
      readonly sessionId: number;
      readonly streamId: number;
      readonly receiverId: bigint;
      readonly groupTag: bigint;
      readonly sourceAddress: SocketAddress;
      readonly errorCode: number;
      readonly message: string;
    }
  /** An RSP_SETUP frame has arrived for a publication that sends requests. */
  | {
      readonly kind: 'response-setup';
      readonly responseCorrelationId: number;
      readonly responseSessionId: number;
    }
  /** A response publication is connected, so that RSP_SETUP frames can stop. */
  | { readonly kind: 'response-connected'; readonly responseCorrelationId: number }
  /** Forwards an agent's error to the conductor, which is the only writer of the error log. */
  | ({ readonly kind: 'agent-error'; readonly role: string } & ErrorData);

// The commands from the conductor to the native-resource agent, and the responses. Plain data, because the agents can
// run in different threads.

export type LogKind = 'publication' | 'image';

export interface LogId {
  readonly logKind: LogKind;
  /** Registration id of the publication, or correlation id of the image. */
  readonly registrationId: number;
}

/** Conductor → native-resource agent. */
export type NativeResourceCommand =
  | {
      readonly kind: 'create-log';
      readonly requestId: number;
      readonly log: LogId;
      readonly termLength: number;
      readonly isSparse: boolean;
    }
  | {
      readonly kind: 'resolve-channel';
      readonly requestId: number;
      readonly uri: string;
      /** Whether the channel is a destination of a multi-destination subscription. */
      readonly isDestination: boolean;
    }
  /** Resolves `host:port`. */
  | ({ readonly kind: 'resolve-address'; readonly requestId: number } & AddressRequest)
  /** Deletes a log file. The command has no response, and the deletion is retried until it succeeds. */
  | { readonly kind: 'free-log'; readonly log: LogId };

/** Native-resource agent → conductor. */
export type NativeResourceResponse =
  /** `result` is the resolved channel or address. It is missing for `create-log`, and for an unresolvable name. */
  | { readonly kind: 'done'; readonly requestId: number; readonly result?: UdpChannel | SocketAddress | undefined }
  /** The request failed. The error code and the message are for the client. */
  | { readonly kind: 'failed'; readonly requestId: number; readonly errorCode: number; readonly message: string };
