// SPDX-License-Identifier: Apache-2.0
/** The commands from the conductor to the native-resource agent, and the answers. Plain data, because the agents can run in different threads. */

import type { SocketAddress } from '@aeron/core/internal';
import type { AddressRequest } from '../media/address-resolution.ts';
import type { UdpChannel } from '../media/udp-channel.ts';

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
      /** Whether the log will take only space that was booked for it. */
      readonly isBooked?: boolean;
      /** Bytes that other logs have given back and may need again. */
      readonly promisedLength: number;
    }
  | {
      readonly kind: 'resolve-channel';
      readonly requestId: number;
      readonly uri: string;
      /** Of a multi-destination subscription. */
      readonly isDestination: boolean;
    }
  /** Resolves `host:port`. */
  | ({ readonly kind: 'resolve-address'; readonly requestId: number } & AddressRequest)
  /** Has no answer. A deletion is retried until it succeeds. */
  | { readonly kind: 'free-log'; readonly log: LogId };

/** Native-resource agent → conductor. */
export type NativeResourceAnswer =
  /** `result` is the channel or the address. It is missing for a log, and for a name that is unknown. */
  | { readonly kind: 'done'; readonly requestId: number; readonly result?: UdpChannel | SocketAddress | undefined }
  /** With the error code and the message for the client. */
  | { readonly kind: 'failed'; readonly requestId: number; readonly errorCode: number; readonly message: string };
