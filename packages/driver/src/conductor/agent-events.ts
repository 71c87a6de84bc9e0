// SPDX-License-Identifier: Apache-2.0
/**
 * Handles the events of the sender and the receiver, one from each per duty cycle. Tasks that have to wait continue in
 * later duty cycles and do not delay other events. Conductor only.
 *
 * @source aeron-driver/DriverConductorProxy, aeron-driver/DriverConductor (drainCommandQueue)
 */
import { IPV4_ADDRESS_LENGTH, parseIpAddress, RECONNECT_REJECTION } from '@aeron/codecs/internal';
import { AeronError, type AgentInbox, errorFromData, joinMessages, toError, withFields } from '@aeron/core/internal';
import { isSameSocketAddress } from '../channels/ip-addresses.ts';
import { withSocketAdvice } from '../channels/socket-problem.ts';
import { type ConductorCommand, ENDPOINT_ITSELF } from '../shared/agent-commands.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import { PathCounters } from '../status/path-counters.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { createImage } from './create-image.ts';
import { bindResponseSession } from './receiver-interest.ts';
import { abandon, awaitNativeResult, type Steps } from './steps.ts';

/** The maximum number of events that the conductor takes from each agent in one duty cycle. */
const MAX_EVENTS_PER_CYCLE = 1;

type Event<K extends ConductorCommand['kind']> = Extract<ConductorCommand, { readonly kind: K }>;

export class AgentEvents {
  readonly #inboxes: readonly AgentInbox<ConductorCommand>[];
  readonly #dependencies: ConductorDependencies;
  /** The tasks in progress. Their number is bounded by the number of pending requests from the agents. */
  readonly #tasks: Steps[] = [];
  readonly #pathCounters: PathCounters;

  constructor(queues: DriverQueues, dependencies: ConductorDependencies) {
    this.#inboxes = [queues.inbox('from-sender'), queues.inbox('from-receiver')];
    this.#dependencies = dependencies;
    this.#pathCounters = new PathCounters(dependencies.counters);
    for (const inbox of this.#inboxes) {
      inbox.registerJob(dependencies.job);
    }
  }

  /** Whether a task is in progress. */
  get isBusy(): boolean {
    return this.#tasks.length > 0;
  }

  doWork(): number {
    let workCount = 0;
    for (let i = 0; i < this.#inboxes.length; i++) {
      workCount += this.#inboxes[i]?.drain(this.#onEvent, MAX_EVENTS_PER_CYCLE) ?? 0;
    }
    return this.#tasks.length === 0 ? workCount : workCount + this.#stepTasks();
  }

  /** Reports any errors that are still queued from the sender and the receiver, and abandons all tasks. */
  close(): void {
    for (const inbox of this.#inboxes) {
      while (inbox.drain(this.#onEventDuringClose, MAX_EVENTS_PER_CYCLE) > 0);
    }
    for (const task of this.#tasks.splice(0)) {
      abandon(task, this.#dependencies.onError);
    }
  }

  readonly #onEvent = (event: ConductorCommand): void => {
    try {
      this.#dispatch(event);
    } catch (error) {
      this.#dependencies.onError(toError(error));
    }
  };

  readonly #onEventDuringClose = (event: ConductorCommand): void => {
    if (event.kind === 'agent-error') {
      this.#dependencies.onError(errorFromData(event));
    }
  };

  #dispatch(event: ConductorCommand): void {
    const { sendEndpoints, receiveEndpoints, networkPublications, images, receiver, onError } = this.#dependencies;
    switch (event.kind) {
      case 'endpoint-opened':
        sendEndpoints.onOpened(event);
        receiveEndpoints.onOpened(event);
        break;
      case 'endpoint-failed':
        this.#onEndpointFailed(event);
        break;
      case 'endpoint-closed':
        sendEndpoints.onClosed(event.endpointId);
        receiveEndpoints.onClosed(event.endpointId);
        break;
      case 'destination-closed':
        receiveEndpoints.onDestinationClosed(event.endpointId, event.destinationId);
        break;
      case 'send-destinations-changed':
        sendEndpoints.onDestinationsChanged();
        break;
      case 'publication-released':
        networkPublications.byId(event.registrationId)?.onSenderReleased();
        break;
      case 'image-released':
        images.byId(event.correlationId)?.onReceiverReleased(event.wasOverrun === true);
        break;
      case 'create-image':
        this.#tasks.push(createImage(event, this.#dependencies));
        break;
      case 're-resolve':
        this.#tasks.push(reResolve(event, this.#dependencies));
        break;
      case 'resolve-path':
        this.#tasks.push(resolvePath(event, this.#dependencies));
        break;
      case 'send-endpoint-moved':
        sendEndpoints.byId(event.endpointId)?.status.onRemoteAddressChanged(event.isConnected);
        break;
      case 'path-report':
        this.#pathCounters.update(event.name, event.values);
        break;
      case 'publication-error':
        this.#onPublicationError(event);
        break;
      case 'response-setup':
        this.#onResponseSetup(event);
        break;
      case 'response-connected':
        receiver.send({
          kind: 'response-session',
          correlationId: event.responseCorrelationId,
          responseSessionId: undefined,
        });
        break;
      case 'agent-error':
        onError(errorFromData(event));
        break;
    }
  }

  #onEndpointFailed({ endpointId, destinationId, message, osCode }: Event<'endpoint-failed'>): void {
    const { sendEndpoints, receiveEndpoints } = this.#dependencies;
    const problem = withSocketAdvice(message, osCode);
    if (!sendEndpoints.onOpenFailed(endpointId, problem)) {
      receiveEndpoints.onFailed(endpointId, destinationId, problem);
    }
  }

  #onPublicationError(event: Event<'publication-error'>): void {
    const { registrationId, destinationId, sessionId, streamId, receiverId, groupTag, errorCode } = event;
    const { address, port } = event.sourceAddress;
    const owner = this.#dependencies.networkPublications.byId(registrationId)?.params.owner;
    if (owner !== undefined && !this.#dependencies.budgets.mayWarn(owner)) {
      return;
    }
    const text = joinMessages([
      withFields`onPublicationError: registrationId=${registrationId}, destinationRegistrationId=${destinationId},`,
      withFields`sessionId=${sessionId}, streamId=${streamId}, receiverId=${receiverId}, groupId=${groupTag},`,
      withFields`errorCode=${errorCode}, errorMessage=${event.message}`,
    ]);
    if (event.message !== RECONNECT_REJECTION) {
      this.#dependencies.onError(new AeronError('IMAGE_REJECTED', text));
    }
    this.#dependencies.clientProxy.onPublicationError({
      registrationId,
      destinationRegistrationId: destinationId,
      sessionId,
      streamId,
      receiverId,
      groupTag,
      sourceAddress: parseIpAddress(address) ?? new Uint8Array(IPV4_ADDRESS_LENGTH),
      sourcePort: port,
      errorCode,
      message: event.message,
    });
  }

  /**
   * Handles a SETUP frame for a response subscription. The first SETUP binds the subscription to the sender's session.
   * A repeated SETUP for that session means that the image does not exist yet.
   *
   * A SETUP for a different session comes from a restarted responder. It is accepted only once the previous responder
   * is gone or unreachable, so that no one can take over the subscription from a live responder.
   */
  #onResponseSetup({ responseCorrelationId, responseSessionId }: Event<'response-setup'>): void {
    const { subscriptionLinks, receiver } = this.#dependencies;
    const link = subscriptionLinks.find((candidate) => candidate.registrationId === responseCorrelationId);
    const endpoint = link?.endpoint;
    if (link === undefined || endpoint === undefined) {
      return;
    }
    const { linkedStreams, streamId, sessionId } = link;
    const { isResponse } = link.params;
    if (isResponse && link.excludesSession(responseSessionId)) {
      this.#dependencies.onError(link.sessionMismatch(responseSessionId));
    } else if (sessionId === undefined && isResponse) {
      bindResponseSession(link, endpoint, responseSessionId, this.#dependencies);
    } else if (sessionId === responseSessionId) {
      receiver.send({ kind: 'request-setup', endpointId: endpoint.endpointId, streamId, sessionId });
    } else if (
      isResponse &&
      linkedStreams.every((each) => !each.isAcceptingSubscriptions || each.isSenderUnreachable)
    ) {
      bindResponseSession(link, endpoint, responseSessionId, this.#dependencies);
    }
  }

  #stepTasks(): number {
    let workCount = 0;
    for (let i = this.#tasks.length - 1; i >= 0; i--) {
      const task = this.#tasks[i];
      if (task !== undefined && this.#step(task)) {
        this.#tasks.splice(i, 1);
        workCount++;
      }
    }
    return workCount;
  }

  /** Advances a task by one step, and returns whether it completed. */
  #step(task: Steps): boolean {
    try {
      return task.next().done === true;
    } catch (error) {
      this.#dependencies.onError(toError(error));
      return true;
    }
  }
}

/**
 * Resolves the host name of an address to which the receiver keeps a NAT path open, and sends the receiver the result.
 * An unresolvable name is not an error here, because a cluster also announces names that are known only inside its own
 * network.
 */
function* resolvePath(
  { target, isRepeated }: Event<'resolve-path'>,
  { nativeProxy, receiver }: ConductorDependencies,
): Steps {
  const { address } = yield* awaitNativeResult(nativeProxy.resolveAddress(target, 'control', isRepeated));
  receiver.send({ kind: 'path-resolved', target, address });
}

// A request from the sender or receiver to resolve a host name again, because its address shows no activity.
//
// @source aeron-driver/DriverConductor (ReResolveEndpointAddress, ReResolveControlAddress)

/** Resolves the name again, and notifies the requesting agent if the address has changed. */
function* reResolve(request: Event<'re-resolve'>, dependencies: ConductorDependencies): Steps {
  const { side, endpoint: text, address: oldAddress, endpointId, destinationId } = request;
  const parameter = side === 'send' ? 'endpoint' : 'control';
  const { address } = yield* awaitNativeResult(dependencies.nativeProxy.resolveAddress(text, parameter, true));
  if (address === undefined) {
    throw new AeronError(
      'NAME_UNRESOLVED',
      `could not re-resolve the host name, so the previous address remains in use: ${parameter}=${text}`,
    );
  }
  if (oldAddress !== undefined && isSameSocketAddress(oldAddress, address)) {
    return;
  }
  const isEndpointAddress = destinationId === ENDPOINT_ITSELF;
  if (side === 'send') {
    const endpoint = dependencies.sendEndpoints.byId(endpointId);
    if (endpoint?.status.state === 'ACTIVE') {
      endpoint.remoteAddress = isEndpointAddress ? address : endpoint.remoteAddress;
      dependencies.sender.send({ kind: 'send-endpoint-resolved', endpointId, endpoint: text, address });
    }
  } else {
    const endpoint = dependencies.receiveEndpoints.byId(endpointId);
    if (endpoint?.status.state === 'ACTIVE') {
      endpoint.controlAddress = isEndpointAddress ? address : endpoint.controlAddress;
      dependencies.receiver.send({ kind: 'receive-endpoint-resolved', endpointId, destinationId, address });
    }
  }
}
