// SPDX-License-Identifier: Apache-2.0
/** A route: who publishes on which UDP channel, and who must receive it. */
import type { PublicationEnd, SubscriptionEnd } from './route-streams.ts';

/** A publication that an application keeps open. */
export interface PublicationSpec {
  readonly hostIndex: number;
  readonly streamId: number;
  /** Undefined while something that it depends on is missing. */
  readonly channel: () => string | undefined;
  readonly isExclusive: boolean;
  /** Destinations of a channel with manual control. */
  readonly destinations: readonly string[];
}

/** A subscription that an application keeps open. */
export interface SubscriptionSpec {
  readonly hostIndex: number;
  readonly streamId: number;
  readonly channel: string;
  readonly sessionId: number | undefined;
  readonly isTether: boolean;
  readonly mayLose: boolean;
  readonly destinations: readonly string[];
  readonly isSpy: boolean;
  /**
   * The first response binds a subscription to its session. When that session has ended, the application must request
   * again, with another subscription, after this time without an image. 0: never.
   */
  readonly renewAfterNs: number;
}

export interface Route {
  /** For the trace and the statistics. */
  readonly kind: string;
  readonly publications: readonly PublicationSpec[];
  readonly subscriptions: readonly SubscriptionSpec[];
  /** Whether the subscription must receive the publication when there are no faults. */
  receives(subscription: SubscriptionEnd, publication: PublicationEnd): boolean;
  /** Is notified of the ends that were made from the specs. */
  readonly onEnds?: (publications: readonly PublicationEnd[], subscriptions: readonly SubscriptionEnd[]) => void;
  /** The spec of a publication that responds to one image of a subscription of this route. */
  readonly respond?: (subscription: SubscriptionEnd, correlationId: number) => PublicationSpec | undefined;
}
