// SPDX-License-Identifier: Apache-2.0
/** Executes the conductor's commands to the receiver. A command for a closed endpoint or image has no effect. */
import type { ReceiverCommand } from '../agents/agent-commands.ts';
import type { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import type { ReceiverImages } from './receiver-images.ts';

type Handlers = {
  readonly [K in ReceiverCommand['kind']]: (command: Extract<ReceiverCommand, { readonly kind: K }>) => void;
};

/** One row for each command. @source aeron-driver/ReceiverProxy */
export function receiverCommandHandlers(endpoints: ReceiveChannelEndpoints, images: ReceiverImages): Handlers {
  return {
    'open-receive-endpoint': (command) => endpoints.open(command),
    'close-receive-endpoint': (command) => endpoints.close(command),
    'add-receive-destination': (command) => endpoints.addDestination(command),
    'remove-receive-destination': (command) => endpoints.removeDestination(command),
    'receive-endpoint-resolved': (command) => endpoints.onResolved(command),
    'add-interest': ({ endpointId, streamId, sessionId }) => {
      const endpoint = endpoints.find(endpointId);
      endpoint?.dispatcher.addInterest(streamId, sessionId);
      if (sessionId !== undefined) {
        endpoint?.requestSessionSetup(streamId, sessionId);
      }
    },
    'remove-interest': ({ endpointId, streamId, sessionId }) =>
      endpoints.find(endpointId)?.dispatcher.removeInterest(streamId, sessionId),
    'request-setup': ({ endpointId, streamId, sessionId }) =>
      endpoints.find(endpointId)?.requestSessionSetup(streamId, sessionId),
    'image-refused': ({ endpointId, streamId, sessionId, refusal }) =>
      endpoints.find(endpointId)?.onImageRefused(streamId, sessionId, refusal),
    'add-image': ({ image }) => images.add(image, endpoints.find(image.endpointId)),
    'remove-cool-down': (command) => images.removeCoolDown(command, endpoints.find(command.endpointId)),
    'reject-image': ({ correlationId, reason }) => images.find(correlationId)?.feedback.reject(reason),
    'discard-pages': ({ correlationId, start, end }) => images.find(correlationId)?.discardAhead(start, end),
    'response-session': ({ correlationId, responseSessionId }) =>
      images.find(correlationId)?.feedback.setResponseSession(responseSessionId),
  };
}

/** Executes a command with the handler of its row. */
export function executeReceiverCommand(handlers: Handlers, command: ReceiverCommand): void {
  // The handler fits the command kind, but the compiler can't infer that from the index.
  (handlers[command.kind] as (command: ReceiverCommand) => void)(command);
}
