// SPDX-License-Identifier: Apache-2.0
/** The parameters of a scenario: its nodes, their possible actions, and its length. */
import type { Image, Publication } from '@aeron/client';
import type { Action } from './actions/action.ts';
import type { StreamModel } from './model/stream-model.ts';
import type { ClientNode } from './nodes/client-node.ts';
import type { DriverNode, DriverNodeOptions } from './nodes/driver-node.ts';
import type { Subscriber } from './nodes/subscriber.ts';

/** A channel for publications, and the channels of matching subscriptions. */
export interface StreamChoice {
  readonly streamId: number;
  readonly publicationChannel: string;
  readonly subscriptionChannel: string;
}

/** Identifies streams, and knows which subscriptions receive them. */
export interface Medium {
  /** Returns the same key for a publication and all images of its stream. */
  keyOfPublication(node: ClientNode, publication: Publication): string;
  keyOfImage(node: ClientNode, image: Image): string;
  /** Whether a subscriber of this client must have an image of the stream when there are no faults. */
  reaches(model: StreamModel, node: ClientNode, subscriber: Subscriber): boolean;
  /** The counters of an idle driver for its streams, each described by `describeCounter`. */
  streamCounters(driver: DriverNode, clients: readonly ClientNode[]): string[];
}

export interface Plan {
  readonly drivers: readonly Omit<DriverNodeOptions, 'onProblem'>[];
  readonly clients: readonly { readonly name: string; readonly driverIndex: number }[];
  readonly streams: readonly StreamChoice[];
  readonly medium: Medium;
  readonly actions: readonly Action[];
  /** First actions of a run. They create streams for the following ones. */
  readonly opening: readonly Action[];
  readonly phases: number;
  readonly stepsPerPhase: number;
  /** Maximum length of messages in bytes. */
  readonly messageLengthMax: number;
  /** Virtual time that exceeds the sum of all timeouts of the drivers. */
  readonly settleNs: number;
  /** Timeouts of the drivers for inactive clients, and for the return of a rejected image. */
  readonly clientLivenessTimeoutMs: number;
  readonly imageLivenessTimeoutMs: number;
  /** Time without a driver after which its clients time out. Longer than the others. */
  readonly driverTimeoutMs: number;
}
