// SPDX-License-Identifier: Apache-2.0
/**
 * Executes the conductor's commands to the sender: open and close endpoints, add and remove publications and
 * destinations. Each endpoint and publication runs as a job in the sender's schedule. A failed command is reported to
 * the conductor and changes nothing.
 *
 * @source aeron-driver/SenderProxy
 */

import { ChannelUri, LogBuffers, logWaitQueue } from '@aeron/codecs/internal';
import { AeronError, AtomicCounter, withFields } from '@aeron/core/internal';
import { WildcardPortManager } from '../channels/wildcard-port-manager.ts';
import {
  ENDPOINT_ITSELF,
  NO_COUNTER,
  type SenderCommand,
  type SenderPublicationSpec,
} from '../shared/agent-commands.ts';
import { FrameTimestamps } from '../shared/frame-timestamps.ts';
import type { SenderResources } from '../shared/network-resources.ts';
import { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { stateSlot } from '../shared/state-table.ts';
import { streamWakes } from '../shared/stream-wakes.ts';
import { createFlowControl } from '../strategies/create-flow-control.ts';
import type { FlowControl, FlowControlListener } from '../strategies/flow-control.ts';
import { NO_LOSS_GENERATORS } from '../strategies/loss-generator.ts';
import { EndpointSockets } from './endpoint-sockets.ts';
import { MultiDestination } from './multi-destination.ts';
import { NetworkPaths } from './network-path.ts';
import { ReplyPaths } from './reply-paths.ts';
import { SendChannelEndpoint } from './send-channel-endpoint.ts';
import { SenderPublication } from './sender-publication.ts';
import type { SenderShared } from './sender-shared.ts';
import { StreamDestinations } from './stream-destinations.ts';
import { StreamOutput } from './stream-output.ts';

type ResolvedCommand = Extract<SenderCommand, { kind: 'send-endpoint-resolved' }>;
type DestinationCommand = Extract<SenderCommand, { kind: `${string}-send-destination${string}` }>;
type OpenCommand = Extract<SenderCommand, { kind: 'open-send-endpoint' }>;

/**
 * The default send buffer of a socket with several destinations, as far as the system allows. The datagrams that wait
 * for one slow or unreachable destination would fill the system's default, and block all others.
 */
const GROUP_SEND_BUFFER_LENGTH = 4 * 1024 * 1024;

export class SenderCommands {
  readonly publications: SenderPublication[] = [];
  readonly endpoints: SendChannelEndpoint[] = [];
  readonly #resources: SenderResources;
  readonly #shared: SenderShared;
  readonly #poll: (endpoint: SendChannelEndpoint) => number;
  readonly #ports: WildcardPortManager;
  readonly #paths: ReplyPaths<SendChannelEndpoint>;
  readonly #networkPaths: NetworkPaths;
  readonly #openingEndpoints: SendChannelEndpoint[] = [];
  readonly #reconnectingEndpoints: SendChannelEndpoint[] = [];

  constructor(resources: SenderResources, shared: SenderShared, poll: (endpoint: SendChannelEndpoint) => number) {
    this.#poll = poll;
    this.#resources = resources;
    this.#shared = shared;
    this.#paths = new ReplyPaths(shared.clock.now, resources.randomInt32);
    this.#networkPaths = new NetworkPaths(shared);
    this.#ports = new WildcardPortManager(resources.config.wildcardPortRange, true);
  }

  onCommand(command: SenderCommand): void {
    try {
      this.#execute(command);
    } catch (error) {
      this.#shared.outbox.onError(error);
    }
  }

  /** Tells the conductor which endpoints have opened, failed or reconnected. @returns the number of such endpoints. */
  checkSockets(): number {
    let count = this.#reconnectingEndpoints.length === 0 ? 0 : this.#checkReconnecting();
    for (let i = this.#openingEndpoints.length - 1; i >= 0; i--) {
      const endpoint = this.#openingEndpoints[i] as SendChannelEndpoint;
      const { failure } = endpoint.sockets;
      if (failure !== undefined || endpoint.sockets.isOpen) {
        this.#openingEndpoints.splice(i, 1);
        count++;
        if (failure === undefined) {
          this.#onOpened(endpoint);
        } else {
          this.#closeAndRemove(endpoint);
          this.#onOpenFailed(endpoint.endpointId, failure);
        }
      }
    }
    return count;
  }

  /** Releases all resources. */
  close(): void {
    for (const publication of this.publications.splice(0)) {
      publication.sendLastHeartbeats();
      publication.release();
    }
    this.#openingEndpoints.length = 0;
    this.#reconnectingEndpoints.length = 0;
    for (const endpoint of this.endpoints.splice(0)) {
      endpoint.close();
    }
    this.#shared.outbox.flush();
  }

  #execute(command: SenderCommand): void {
    switch (command.kind) {
      case 'open-send-endpoint':
        this.#openEndpoint(command);
        break;
      case 'close-send-endpoint':
        this.#closeEndpoint(command.endpointId);
        break;
      case 'add-publication':
        this.#addPublication(command.publication);
        break;
      case 'remove-publication':
        this.#removePublication(command.registrationId);
        break;
      case 'add-send-destination':
      case 'remove-send-destination':
      case 'remove-send-destination-by-id':
        this.#changeDestinations(command);
        break;
      case 'send-endpoint-resolved':
        this.#onResolved(command);
        break;
      default:
        throw new AeronError('AERON', `unknown sender command: ${JSON.stringify(command satisfies never)}`);
    }
  }

  #openEndpoint(command: OpenCommand): void {
    const { endpointId } = command;
    try {
      const endpoint = this.#createEndpoint(command);
      this.endpoints.push(endpoint);
      this.#openingEndpoints.push(endpoint);
    } catch (error) {
      this.#onOpenFailed(endpointId, error instanceof Error ? error : new Error(String(error)));
    }
  }

  #createEndpoint({ endpointId, channel, destinationsCounterId, ...lengths }: OpenCommand): SendChannelEndpoint {
    const {
      datagrams,
      plainSockets = datagrams,
      security,
      config,
      clock,
      counterValues,
      endpointLoss,
    } = this.#resources;
    const multicastTtl = channel.isMulticast ? channel.multicastTtl || config.socketMulticastTtl : 0;
    const { controlMode, sendTimestampOffset } = channel;
    const isMultiDestination = controlMode === 'manual' || controlMode === 'dynamic';
    const destinationsCounter =
      destinationsCounterId === NO_COUNTER ? undefined : new AtomicCounter(counterValues, destinationsCounterId);
    const loss = endpointLoss?.(channel) ?? NO_LOSS_GENERATORS;
    const endpoint: SendChannelEndpoint = new SendChannelEndpoint({
      poll: this.#poll,
      paths: this.#paths,
      endpointId,
      channel,
      sockets: new EndpointSockets(security?.sockets(channel.security, true, channel.ownerKeyName) ?? plainSockets, {
        channel,
        multicastTtl,
        sendBufferLength: lengths.socketSendBufferLength || (isMultiDestination ? GROUP_SEND_BUFFER_LENGTH : 0),
        receiveBufferLength: lengths.socketReceiveBufferLength,
        isUnicastConnected: config.isUnicastConnected,
        ports: this.#ports,
        onReadable: () => endpoint.job.wake(),
      }),
      destinations: isMultiDestination
        ? new MultiDestination(controlMode, this.#shared.clock, destinationsCounter)
        : undefined,
      multicastTtl,
      ...this.#shared,
      timestamp: sendTimestampOffset === undefined ? undefined : new FrameTimestamps(clock, sendTimestampOffset),
      dataLoss: loss.data,
      controlLoss: loss.control,
    });
    return endpoint;
  }

  #onOpened(endpoint: SendChannelEndpoint): void {
    const { data, control, localAddress } = endpoint.sockets;
    endpoint.isOpen = true;
    endpoint.job.wake();
    this.#shared.outbox.send({
      kind: 'endpoint-opened',
      endpointId: endpoint.endpointId,
      destinationId: ENDPOINT_ITSELF,
      localAddress: localAddress ?? endpoint.channel.localControl,
      socketSendBufferLength: data.sendBufferLength,
      socketReceiveBufferLength: control.receiveBufferLength,
    });
  }

  #onOpenFailed(endpointId: number, error: Error & { code?: unknown }): void {
    this.#shared.outbox.send({
      kind: 'endpoint-failed',
      endpointId,
      destinationId: ENDPOINT_ITSELF,
      message: error.message,
      osCode: typeof error.code === 'string' ? error.code : '',
    });
  }

  #closeEndpoint(endpointId: number): void {
    const endpoint = this.#find(endpointId);
    if (endpoint !== undefined) {
      this.#closeAndRemove(endpoint);
    }
    this.#shared.outbox.send({ kind: 'endpoint-closed', endpointId });
  }

  #closeAndRemove(endpoint: SendChannelEndpoint): void {
    remove(this.endpoints, endpoint);
    remove(this.#openingEndpoints, endpoint);
    remove(this.#reconnectingEndpoints, endpoint);
    endpoint.close();
  }

  #onResolved({ endpointId, endpoint: name, address }: ResolvedCommand): void {
    const endpoint = this.#find(endpointId);
    endpoint?.onResolved(name, address);
    if (endpoint === undefined || !endpoint.isReconnectPending) {
      this.#shared.counters.resolutionChanges.increment();
    } else if (!this.#reconnectingEndpoints.includes(endpoint)) {
      this.#reconnectingEndpoints.push(endpoint);
    }
  }

  #checkReconnecting(): number {
    let count = 0;
    for (let i = this.#reconnectingEndpoints.length - 1; i >= 0; i--) {
      const endpoint = this.#reconnectingEndpoints[i] as SendChannelEndpoint;
      const outcome = endpoint.checkReconnected();
      if (outcome !== 'pending') {
        this.#reconnectingEndpoints.splice(i, 1);
        count++;
      }
      if (outcome === 'moved') {
        this.#shared.counters.resolutionChanges.increment();
      }
    }
    return count;
  }

  #addPublication(spec: SenderPublicationSpec): void {
    const state = new SharedPublicationState(stateSlot(this.#resources.stateMemory, spec.stateIndex));
    const endpoint = this.#find(spec.endpointId);
    if (endpoint === undefined) {
      throw new AeronError('AERON', withFields`unknown send channel endpoint: endpointId=${spec.endpointId}`);
    }
    const log = LogBuffers.map(this.#resources.mapper, spec.logPath);
    const publication = this.#createPublication(spec, endpoint, log, state);
    endpoint.addPublication(publication);
    this.publications.push(publication);
  }

  #createPublication(
    spec: SenderPublicationSpec,
    endpoint: SendChannelEndpoint,
    log: LogBuffers,
    state: SharedPublicationState,
  ): SenderPublication {
    try {
      checkLog(spec, log);
      const { counterValues, config, wakeFile, stateMemory } = this.#resources;
      const position = new AtomicCounter(counterValues, spec.senderPositionCounterId);
      const destinations =
        endpoint.destinations &&
        new StreamDestinations(endpoint.destinations, position, spec.termLength, this.#shared.clock.now);
      return new SenderPublication({
        ...this.#shared,
        spec,
        log,
        state,
        counterValues,
        config,
        dataWaitQueue: logWaitQueue(wakeFile, log.metadata, 'data'),
        wakes: streamWakes({ memory: stateMemory }, 'sender'),
        output: new StreamOutput(endpoint, spec.isResponse, destinations),
        paths: this.#networkPaths,
        flowControl: this.#createFlowControl(spec, endpoint),
        onConnected: ({ spec: { isResponse, responseCorrelationId } }) =>
          !isResponse || this.#shared.outbox.offer({ kind: 'response-connected', responseCorrelationId }),
      });
    } catch (error) {
      log.close();
      throw error;
    }
  }

  get isAwaitingSockets(): boolean {
    return this.#openingEndpoints.length > 0 || this.#reconnectingEndpoints.length > 0;
  }

  #createFlowControl(spec: SenderPublicationSpec, { channel }: SendChannelEndpoint): FlowControl {
    const { counterValues, config, flowControlSupplier = createFlowControl } = this.#resources;
    const { flowControlReceiversCounterId, ...stream } = spec;
    const receiverCountCounter =
      flowControlReceiversCounterId === NO_COUNTER
        ? undefined
        : new AtomicCounter(counterValues, flowControlReceiversCounterId);
    const { events } = this.#shared;
    const { sessionId, streamId } = spec;
    const logReceiverEvent = (
      event: 'FLOW_CONTROL_RECEIVER_ADDED' | 'FLOW_CONTROL_RECEIVER_REMOVED',
      receiverId: bigint,
      receiverCount: number,
    ): void => {
      receiverCountCounter?.set(receiverCount);
      if (events.isOn[event]) {
        events.log(event, { receiverId, sessionId, streamId, channel: channel.uri, receiverCount });
      }
    };
    const listener: FlowControlListener = {
      onReceiverAdded: (receiverId, count) => logReceiverEvent('FLOW_CONTROL_RECEIVER_ADDED', receiverId, count),
      onReceiverRemoved: (receiverId, count) => logReceiverEvent('FLOW_CONTROL_RECEIVER_REMOVED', receiverId, count),
    };
    return flowControlSupplier({ ...stream, channel, listener }, config.flowControl);
  }

  #removePublication(registrationId: number): void {
    const publication = this.publications.find(({ spec }) => spec.registrationId === registrationId);
    if (publication !== undefined) {
      remove(this.publications, publication);
      publication.output.endpoint.removePublication(publication);
      publication.release();
    }
    this.#shared.outbox.send({ kind: 'publication-released', registrationId });
  }

  #find(endpointId: number): SendChannelEndpoint | undefined {
    return this.endpoints.find((endpoint) => endpoint.endpointId === endpointId);
  }

  #changeDestinations(command: DestinationCommand): void {
    try {
      const destinations = this.#destinationsOf(command.endpointId);
      if (command.kind === 'add-send-destination') {
        destinations.add(command.destinationId, endpointOf(command.uri), command.address);
        this.#find(command.endpointId)?.onDestinationAdded();
      } else if (command.kind === 'remove-send-destination') {
        destinations.remove(endpointOf(command.uri), command.address);
      } else {
        destinations.removeById(command.destinationId);
      }
    } finally {
      this.#shared.outbox.send({ kind: 'send-destinations-changed' });
    }
  }

  #destinationsOf(endpointId: number): MultiDestination {
    const destinations = this.#find(endpointId)?.destinations;
    if (destinations === undefined || destinations.mode !== 'manual') {
      throw new AeronError(
        'AERON',
        withFields`cannot change destinations, because the send endpoint does not exist or lacks control-mode=manual: endpointId=${endpointId}`,
      );
    }
    return destinations;
  }
}

function checkLog({ termLength, initialTermId, registrationId }: SenderPublicationSpec, log: LogBuffers): void {
  if (log.termLength !== termLength || log.initialTermId !== initialTermId) {
    const expected = withFields`termLength=${termLength} initialTermId=${initialTermId}`;
    const actual = withFields`termLength=${log.termLength} initialTermId=${log.initialTermId}`;
    throw new AeronError(
      'LOG_BUFFER_CORRUPT',
      withFields`log buffer belongs to another publication: registrationId=${registrationId} ${expected} found ${actual}`,
    );
  }
}

function endpointOf(uri: string): string {
  return ChannelUri.parse(uri).get('endpoint', '');
}

function remove<Item>(items: Item[], item: Item): void {
  const index = items.indexOf(item);
  if (index >= 0) {
    items.splice(index, 1);
  }
}
