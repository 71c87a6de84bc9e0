// SPDX-License-Identifier: Apache-2.0
/**
 * All that a higher layer may use of a `ClusterClient` beyond its public API. A layer with its own protocol needs these
 * hooks, and so does one that relays the sessions of other clients. Aeron's cluster client works without them.
 */
import type { Envelope, RequestKey } from '@aeron/core/internal';
import type { AeronCluster } from './aeron-cluster.ts';
import type { ClientPoller } from './client-poller.ts';
import type { OutageListener } from './connection-status.ts';

export class ClientHooks {
  /**
   * Like `ClusterClient.request`, but it has no defaults, and does not yield to the event loop. If the limits have an
   * `itemLength`, the message is an item for the envelope, and the promise resolves with what the envelope unpacks.
   */
  readonly addRequest: ClientPoller['addRequest'];
  readonly #poller: ClientPoller;

  constructor(poller: ClientPoller) {
    this.addRequest = poller.addRequest.bind(poller);
    this.#poller = poller;
  }

  /** The low-level client of the present session. It is undefined while there is no session. */
  get session(): AeronCluster | undefined {
    return this.#poller.link.session;
  }

  /** The longest message that the cluster takes from this client. It is undefined while that is unknown. */
  get maxMessageLength(): number | undefined {
    return this.#poller.link.maxMessageLength;
  }

  /** Lets several requests, called items, share one message. Call it before the first request. */
  useEnvelope(envelope: Envelope): void {
    this.#poller.requests.envelope = envelope;
  }

  /** Whether the item with this key still waits for its answer. */
  hasItem(key: RequestKey): boolean {
    return this.#poller.requests.hasItem(key);
  }

  /** Tells the listener of each outage from now on. A client has at most one such listener. */
  reportOutagesTo(listener: OutageListener | undefined): void {
    this.#poller.status.outageListener = listener;
  }
}
