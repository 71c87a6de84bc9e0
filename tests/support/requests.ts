// SPDX-License-Identifier: Apache-2.0
/** Requests to the services of tests, most of which put no id into their responses. */
import type { ClusterClient, ClusterMessage, ClusterRequestOptions, ClusterWaitOptions } from '@aeron/cluster';

type Message = Parameters<ClusterClient['request']>[0];
type IsResponse = (message: ClusterMessage) => boolean;

/** The key of each message that no `requestMatching` waits for. */
const ANY = 'any';

class Keys {
  readonly expected = new Map<number, IsResponse>();
  lastKey = 0;
  /** The last pending call with the key `ANY`. The next one must wait for it. */
  lastCall: Promise<unknown> | undefined;

  constructor(client: ClusterClient) {
    client.poller.requests.correlationIdOf = (message) => {
      const [key] = this.expected.entries().find(([, isResponse]) => isResponse(message)) ?? [];
      return key !== undefined && this.expected.delete(key) ? key : ANY;
    };
  }
}

const keysByClient = new WeakMap<ClusterClient, Keys>();
const keysOf = (client: ClusterClient): Keys => keysByClient.getOrInsertComputed(client, () => new Keys(client));

function inTurn(client: ClusterClient, send: () => Promise<ClusterMessage>): Promise<ClusterMessage> {
  const keys = keysOf(client);
  const call = keys.lastCall?.then(send, send) ?? send();
  const onEnd = (): void => {
    keys.lastCall = keys.lastCall === call ? undefined : keys.lastCall;
  };
  keys.lastCall = call;
  call.then(onEnd, onEnd);
  return call;
}

/** Takes the next message of the service as the response. Such calls are sent one at a time. */
export function requestAny(
  client: ClusterClient,
  message: Message,
  options?: ClusterRequestOptions,
): Promise<ClusterMessage> {
  return inTurn(client, () => client.request(message, ANY, options));
}

/** Like `requestAny`, for a query. */
export function queryAny(
  client: ClusterClient,
  message: Message,
  options?: ClusterWaitOptions,
): Promise<ClusterMessage> {
  return inTurn(client, () => client.query(message, ANY, options));
}

/** Takes the first message that `isResponse` accepts as the response. */
export function requestMatching(
  client: ClusterClient,
  message: Message,
  isResponse: IsResponse,
  options?: ClusterRequestOptions,
): Promise<ClusterMessage> {
  const keys = keysOf(client);
  const key = ++keys.lastKey;
  const forget = (): boolean => keys.expected.delete(key);
  keys.expected.set(key, isResponse);
  const call = client.request(message, key, options);
  call.catch(forget);
  return call;
}
