// SPDX-License-Identifier: Apache-2.0
/**
 * Maps each client command to its message flyweight and the function that executes it. The channel's prefix selects the
 * IPC, spy or network variant of a command.
 */
import {
  type CommandName,
  CorrelatedMessageFlyweight,
  CounterMessageFlyweight,
  DestinationByIdMessageFlyweight,
  DestinationMessageFlyweight,
  ErrorCode,
  type Flyweight,
  GetNextAvailableSessionIdMessageFlyweight,
  PublicationMessageFlyweight,
  RejectImageFlyweight,
  RemoveCounterFlyweight,
  RemovePublicationFlyweight,
  RemoveSubscriptionFlyweight,
  StaticCounterMessageFlyweight,
  SubscriptionMessageFlyweight,
  TerminateDriverFlyweight,
} from '@aeron/codecs/internal';
import {
  isApproved,
  joinMessages,
  MAX_COUNTER_KEY_LENGTH,
  NULL_COUNTER_ID,
  STATIC_COUNTER_OWNER_ID,
  withFields,
} from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { addIpcPublication } from './add-ipc-publication.ts';
import { addNetworkPublication } from './add-network-publication.ts';
import { addNetworkSubscription } from './add-network-subscription.ts';
import { CounterLink } from './client-links.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import {
  addReceiveDestination,
  addSendDestination,
  removeReceiveDestination,
  removeSendDestination,
  removeSendDestinationById,
} from './destinations.ts';
import type { DestinationRequest, Steps } from './steps.ts';
import {
  addIpcLink,
  addSpyLink,
  rejectImage,
  removeLocalDestination,
  removePublication,
  removeSubscription,
} from './stream-commands.ts';

/** The handler of one type of client command. */
export interface CommandHandler {
  readonly flyweight: Flyweight;
  /**
   * Executes or starts the command. The flyweight already wraps a validated message. The message's bytes are
   * overwritten after the call.
   *
   * @param length the length of the message.
   * @returns the remaining work if the command has to wait for other agents.
   */
  readonly run: (dependencies: ConductorDependencies, length: number) => Steps | undefined;
}

type RemainingSteps = Steps | undefined;
type RunCommand<F extends Flyweight> = (
  message: F,
  dependencies: ConductorDependencies,
  length: number,
) => RemainingSteps;

function createHandler<F extends Flyweight>(flyweight: F, run: RunCommand<F>): CommandHandler {
  return { flyweight, run: (dependencies, length) => run(flyweight, dependencies, length) };
}

type StreamCommand<Request> = (request: Request, dependencies: ConductorDependencies) => RemainingSteps;

type CommandsByMedium<Request> = Readonly<Record<'ipc' | 'spy' | 'network', StreamCommand<Request>>>;

function selectByMedium<Request>(channel: string, commands: CommandsByMedium<Request>): StreamCommand<Request> {
  if (channel.startsWith('aeron:ipc')) {
    return commands.ipc;
  }
  return channel.startsWith('aeron-spy:') ? commands.spy : commands.network;
}

function addPublication(isExclusive: boolean): CommandHandler {
  // A publication on a spy channel is handled like a UDP publication, and is rejected when the channel is resolved.
  const media = { ipc: addIpcPublication, spy: addNetworkPublication, network: addNetworkPublication };
  return createHandler(
    new PublicationMessageFlyweight(),
    ({ clientId, correlationId, streamId, channel }, dependencies) =>
      selectByMedium(channel, media)({ clientId, correlationId, streamId, channel, isExclusive }, dependencies),
  );
}

function addSubscription(): CommandHandler {
  const media = { ipc: addIpcLink, spy: addSpyLink, network: addNetworkSubscription };
  return createHandler(
    new SubscriptionMessageFlyweight(),
    ({ clientId, correlationId, streamId, channel }, dependencies) =>
      selectByMedium(channel, media)({ clientId, correlationId, streamId, channel }, dependencies),
  );
}

function destinationHandler(media: CommandsByMedium<DestinationRequest>): CommandHandler {
  return createHandler(new DestinationMessageFlyweight(), (message, dependencies) => {
    const { correlationId, resourceRegistrationId: registrationId, channel } = message;
    return selectByMedium(channel, media)({ correlationId, registrationId, channel }, dependencies);
  });
}

function sendDestinationHandler(command: StreamCommand<DestinationRequest>): CommandHandler {
  return destinationHandler({ ipc: command, spy: command, network: command });
}

/** Creates the table of command handlers, with new flyweights. @source aeron-driver/ClientCommandAdapter */
export function commandHandlers(): Readonly<Record<CommandName, CommandHandler>> {
  return {
    ADD_PUBLICATION: addPublication(false),
    ADD_EXCLUSIVE_PUBLICATION: addPublication(true),
    REMOVE_PUBLICATION: createHandler(new RemovePublicationFlyweight(), removePublication),
    ADD_SUBSCRIPTION: addSubscription(),
    REMOVE_SUBSCRIPTION: createHandler(new RemoveSubscriptionFlyweight(), removeSubscription),
    CLIENT_KEEPALIVE: createHandler(new CorrelatedMessageFlyweight(), clientKeepalive),
    CLIENT_CLOSE: createHandler(new CorrelatedMessageFlyweight(), clientClose),
    ADD_DESTINATION: sendDestinationHandler(addSendDestination),
    REMOVE_DESTINATION: sendDestinationHandler(removeSendDestination),
    REMOVE_DESTINATION_BY_ID: createHandler(new DestinationByIdMessageFlyweight(), removeSendDestinationById),
    ADD_RCV_DESTINATION: destinationHandler({ ipc: addIpcLink, spy: addSpyLink, network: addReceiveDestination }),
    REMOVE_RCV_DESTINATION: destinationHandler({
      ipc: removeLocalDestination,
      spy: removeLocalDestination,
      network: removeReceiveDestination,
    }),
    ADD_COUNTER: createHandler(new CounterMessageFlyweight(), addCounter),
    ADD_STATIC_COUNTER: createHandler(new StaticCounterMessageFlyweight(), addStaticCounter),
    REMOVE_COUNTER: createHandler(new RemoveCounterFlyweight(), removeCounter),
    TERMINATE_DRIVER: createHandler(new TerminateDriverFlyweight(), terminateDriver),
    REJECT_IMAGE: createHandler(new RejectImageFlyweight(), rejectImage),
    GET_NEXT_AVAILABLE_SESSION_ID: createHandler(
      new GetNextAvailableSessionIdMessageFlyweight(),
      nextAvailableSessionId,
    ),
  };
}

/**
 * Refreshes the client's heartbeat. An unknown client is ignored.
 * @source aeron-driver/DriverConductor (onClientKeepalive)
 */
function clientKeepalive(
  { clientId }: CorrelatedMessageFlyweight,
  { clients, clock }: ConductorDependencies,
): undefined {
  clients.byId(clientId)?.onKeepalive(clock.epochMs());
}

/**
 * Marks the client as closed. Its resources are released at the next timer tick.
 * @source aeron-driver/DriverConductor (onClientClose)
 */
function clientClose({ clientId }: CorrelatedMessageFlyweight, { clients }: ConductorDependencies): undefined {
  clients.byId(clientId)?.onClosedByCommand();
}

/** Sends the client a session id that is free on all channels of the stream, without reserving the id. */
function nextAvailableSessionId(
  { correlationId, streamId }: GetNextAvailableSessionIdMessageFlyweight,
  { clientProxy, sessionIds }: ConductorDependencies,
): undefined {
  clientProxy.send('ON_NEXT_AVAILABLE_SESSION_ID', {
    correlationId,
    nextSessionId: sessionIds.nextAvailableOnStream(streamId),
  });
}

/**
 * Asks the driver to terminate if the token is accepted. The client gets no response, even if the token is wrong.
 * @source aeron-driver/DriverConductor (onTerminateDriver)
 */
function terminateDriver({ token }: TerminateDriverFlyweight, { config, resources }: ConductorDependencies): undefined {
  const validate = (): boolean => resources.validateTermination(config.aeronDirectoryName, token.slice());
  if (isApproved('validateTermination', validate, resources.onError)) {
    resources.onTerminationRequested();
  }
}

/**
 * Adds a counter, which lives until its client removes it or is gone.
 * @source aeron-driver/DriverConductor (onAddCounter)
 */
function addCounter(
  { clientId, correlationId, typeId, key, label }: CounterMessageFlyweight,
  { clients, clientProxy, counters, counterLinks }: ConductorDependencies,
): undefined {
  checkCounterKeyLength(key);
  const client = clients.getOrAdd(clientId);
  const counter = counters.newCounter(label, typeId, (target) => target.putUint8Array(0, key));
  counters.setCounterRegistrationId(counter.id, correlationId);
  counters.setCounterOwnerId(counter.id, clientId);
  counterLinks.add(new CounterLink(correlationId, counter, client, clientProxy));
  clientProxy.send('ON_COUNTER_READY', { correlationId, counterId: counter.id });
}

/**
 * Returns the static counter with this type and registration id, or adds it. A static counter belongs to no client and
 * is never freed.
 *
 * @source aeron-driver/DriverConductor (onAddStaticCounter)
 */
function addStaticCounter(
  { clientId, correlationId, typeId, registrationId, key, label }: StaticCounterMessageFlyweight,
  { clients, clientProxy, counters }: ConductorDependencies,
): undefined {
  checkCounterKeyLength(key);
  clients.getOrAdd(clientId);
  let counterId = counters.findByTypeIdAndRegistrationId(typeId, registrationId);
  if (counterId === NULL_COUNTER_ID) {
    counterId = counters.allocate(label, typeId, (target) => target.putUint8Array(0, key));
    counters.setCounterRegistrationId(counterId, registrationId);
    counters.setCounterOwnerId(counterId, STATIC_COUNTER_OWNER_ID);
  } else if (counters.getCounterOwnerId(counterId) !== STATIC_COUNTER_OWNER_ID) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      joinMessages([
        withFields`cannot add static counter, because a non-static counter exists (counterId=${counterId}) for`,
        withFields`typeId=${typeId} and registrationId=${registrationId}`,
      ]),
    );
  }
  clientProxy.send('ON_STATIC_COUNTER', { correlationId, counterId });
}

/** @source aeron-driver/DriverConductor (onRemoveCounter) */
function removeCounter(
  { correlationId, registrationId }: RemoveCounterFlyweight,
  { clientProxy, counterLinks }: ConductorDependencies,
): undefined {
  const link = counterLinks.take((candidate) => candidate.registrationId === registrationId);
  if (link === undefined) {
    throw new ControlProtocolError(ErrorCode.UNKNOWN_COUNTER, `unknown counter: ${registrationId}`);
  }
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  clientProxy.send('ON_UNAVAILABLE_COUNTER', { correlationId: registrationId, counterId: link.counter.id });
  link.close();
}

function checkCounterKeyLength(key: Uint8Array): void {
  if (key.length > MAX_COUNTER_KEY_LENGTH) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      withFields`counter key too long: length=${key.length} max=${MAX_COUNTER_KEY_LENGTH}`,
    );
  }
}
