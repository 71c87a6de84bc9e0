// SPDX-License-Identifier: Apache-2.0
/**
 * The publications and subscriptions of a route in an application: wanted, requested or open. They outlive clients and
 * drivers.
 */

import type { Publisher } from '../nodes/publisher.ts';
import type { Subscriber } from '../nodes/subscriber.ts';
import type { PublicationSpec, Route, SubscriptionSpec } from './route.ts';

/** Common properties of publications and subscriptions. */
abstract class End {
  readonly route: Route;
  /** Whether its application wants it open. */
  isWanted = true;
  /** Undefined until it was requested. */
  registrationId: number | undefined = undefined;
  /** Virtual time before which it is not requested again. */
  retryNs = 0;
  /** Current destinations. */
  readonly destinations = new Set<string>();

  constructor(route: Route) {
    this.route = route;
  }
}

export class PublicationEnd extends End {
  readonly wish: PublicationSpec;
  publisher: Publisher | undefined = undefined;
  /** Parameters of the request. */
  channel: string | undefined = undefined;
  /** For a response publication: the image and session that it responds to. */
  readonly responses:
    | { readonly subscription: SubscriptionEnd; readonly correlationId: number; readonly sessionId: number }
    | undefined;

  constructor(route: Route, requirements: PublicationSpec, responses?: PublicationEnd['responses']) {
    super(route);
    this.wish = requirements;
    this.responses = responses;
  }

  /** Marks it as closed, because it was closed or its client or driver has ended. */
  forget(): void {
    this.publisher?.abandon();
    this.publisher = undefined;
    this.registrationId = undefined;
    this.destinations.clear();
  }
}

export class SubscriptionEnd extends End {
  readonly wish: SubscriptionSpec;
  subscriber: Subscriber | undefined = undefined;
  /** Virtual time until which it does not poll. */
  asleepUntilNs = 0;
  /** Virtual time of its request, or of the last check that found an image. */
  lastContactNs = 0;

  constructor(route: Route, requirements: SubscriptionSpec) {
    super(route);
    this.wish = requirements;
  }

  forget(): void {
    this.subscriber = undefined;
    this.registrationId = undefined;
    this.destinations.clear();
  }
}
