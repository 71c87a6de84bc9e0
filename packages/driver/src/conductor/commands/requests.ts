// SPDX-License-Identifier: Apache-2.0
/** The fields of those client commands that take several duty cycles, copied out of the ring buffer. */

export interface AddPublicationRequest extends AddSubscriptionRequest {
  readonly isExclusive: boolean;
}

export interface AddSubscriptionRequest {
  readonly clientId: number;
  readonly correlationId: number;
  readonly streamId: number;
  readonly channel: string;
}

/** A destination of an existing publication or subscription. */
export interface DestinationRequest {
  readonly correlationId: number;
  /** Of the publication or subscription. */
  readonly registrationId: number;
  readonly channel: string;
}
