// SPDX-License-Identifier: Apache-2.0
/**
 * One row per client command: its message and the function that carries it out. The prefix of the channel decides between IPC, spies and
 * the network.
 */

import {
  AddCounterFlyweight,
  AddPublicationFlyweight,
  AddStaticCounterFlyweight,
  AddSubscriptionFlyweight,
  type CommandName,
  CorrelatedCommandFlyweight,
  DestinationCommandFlyweight,
  type Flyweight,
  GetNextAvailableSessionIdFlyweight,
  RejectImageFlyweight,
  RemoveCounterFlyweight,
  RemoveDestinationByIdFlyweight,
  RemovePublicationFlyweight,
  RemoveSubscriptionFlyweight,
  TerminateDriverFlyweight,
} from '@aeron/codecs/internal';
import { addIpcLink, addSpyLink } from '../add-local-subscription.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { addIpcPublication } from '../ipc/add-ipc-publication.ts';
import { addNetworkPublication } from '../network/add-network-publication.ts';
import { addNetworkSubscription } from '../network/add-network-subscription.ts';
import { addReceiveDestination, removeReceiveDestination } from '../network/receive-destinations.ts';
import { addSendDestination, removeSendDestination, removeSendDestinationById } from '../network/send-destinations.ts';
import { clientClose, clientKeepalive, nextAvailableSessionId, terminateDriver } from './client-commands.ts';
import { addCounter, addStaticCounter, removeCounter } from './counter-commands.ts';
import type { DestinationRequest } from './requests.ts';
import type { Steps } from './steps.ts';
import { rejectImage, removeLocalDestination, removePublication, removeSubscription } from './stream-commands.ts';

/** A client command. */
export interface CommandHandler {
  readonly flyweight: Flyweight;
  /**
   * Carries the command out, or begins to. The flyweight is wrapped on a valid message, whose bytes are reused after the call.
   *
   * @param length of the message.
   * @returns the remaining work if the command has to wait for other agents.
   */
  readonly run: (dependencies: ConductorDependencies, length: number) => Steps | undefined;
}

/** Undefined when the command is complete. */
type Remaining = Steps | undefined;
type Run<F extends Flyweight, Result> = (message: F, dependencies: ConductorDependencies, length: number) => Result;

function handler<F extends Flyweight>(flyweight: F, run: Run<F, Remaining>): CommandHandler {
  return { flyweight, run: (dependencies, length) => run(flyweight, dependencies, length) };
}

/** A command that never waits. */
function immediate<F extends Flyweight>(flyweight: F, run: Run<F, void>): CommandHandler {
  return handler(flyweight, (message, dependencies, length) => {
    run(message, dependencies, length);
    return undefined;
  });
}

type StreamCommand<Request> = (request: Request, dependencies: ConductorDependencies) => Remaining;

interface Media<Request> {
  readonly ipc: StreamCommand<Request>;
  readonly spy: StreamCommand<Request>;
  readonly network: StreamCommand<Request>;
}

function forMedium<Request>(channel: string, { ipc, spy, network }: Media<Request>): StreamCommand<Request> {
  if (channel.startsWith('aeron:ipc')) {
    return ipc;
  }
  return channel.startsWith('aeron-spy:') ? spy : network;
}

function addPublication(isExclusive: boolean): CommandHandler {
  // Publishing as a spy is refused when the channel is resolved.
  const media = { ipc: addIpcPublication, spy: addNetworkPublication, network: addNetworkPublication };
  return handler(new AddPublicationFlyweight(), ({ clientId, correlationId, streamId, channel }, dependencies) =>
    forMedium(channel, media)({ clientId, correlationId, streamId, channel, isExclusive }, dependencies),
  );
}

function addSubscription(): CommandHandler {
  const media = { ipc: addIpcLink, spy: addSpyLink, network: addNetworkSubscription };
  return handler(new AddSubscriptionFlyweight(), ({ clientId, correlationId, streamId, channel }, dependencies) =>
    forMedium(channel, media)({ clientId, correlationId, streamId, channel }, dependencies),
  );
}

function destination(media: Media<DestinationRequest>): CommandHandler {
  return handler(new DestinationCommandFlyweight(), (message, dependencies) => {
    const { correlationId, resourceRegistrationId: registrationId, channel } = message;
    return forMedium(channel, media)({ correlationId, registrationId, channel }, dependencies);
  });
}

function sendDestination(command: StreamCommand<DestinationRequest>): CommandHandler {
  return destination({ ipc: command, spy: command, network: command });
}

/** Creates new flyweights. @source aeron-driver/ClientCommandAdapter */
export function commandHandlers(): Readonly<Record<CommandName, CommandHandler>> {
  return {
    ADD_PUBLICATION: addPublication(false),
    ADD_EXCLUSIVE_PUBLICATION: addPublication(true),
    REMOVE_PUBLICATION: immediate(new RemovePublicationFlyweight(), removePublication),
    ADD_SUBSCRIPTION: addSubscription(),
    REMOVE_SUBSCRIPTION: immediate(new RemoveSubscriptionFlyweight(), removeSubscription),
    CLIENT_KEEPALIVE: immediate(new CorrelatedCommandFlyweight(), clientKeepalive),
    CLIENT_CLOSE: immediate(new CorrelatedCommandFlyweight(), clientClose),
    ADD_DESTINATION: sendDestination(addSendDestination),
    REMOVE_DESTINATION: sendDestination(removeSendDestination),
    REMOVE_DESTINATION_BY_ID: handler(new RemoveDestinationByIdFlyweight(), removeSendDestinationById),
    ADD_RCV_DESTINATION: destination({ ipc: addIpcLink, spy: addSpyLink, network: addReceiveDestination }),
    REMOVE_RCV_DESTINATION: destination({
      ipc: removeLocalDestination,
      spy: removeLocalDestination,
      network: removeReceiveDestination,
    }),
    ADD_COUNTER: immediate(new AddCounterFlyweight(), addCounter),
    ADD_STATIC_COUNTER: immediate(new AddStaticCounterFlyweight(), addStaticCounter),
    REMOVE_COUNTER: immediate(new RemoveCounterFlyweight(), removeCounter),
    TERMINATE_DRIVER: immediate(new TerminateDriverFlyweight(), terminateDriver),
    REJECT_IMAGE: immediate(new RejectImageFlyweight(), rejectImage),
    GET_NEXT_AVAILABLE_SESSION_ID: immediate(new GetNextAvailableSessionIdFlyweight(), nextAvailableSessionId),
  };
}
