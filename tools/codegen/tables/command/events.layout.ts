// SPDX-License-Identifier: Apache-2.0
/**
 * Layouts of the events from the driver to its clients. The table in events.ts assigns them to event ids. Code:
 * generated/.
 */
import { ascii, bytes, i16, i32, i64, layout, opaque64, u16 } from '../../layout.ts';

const CORRELATION_ID = i64.about('Correlation id of the command.');
const LOG_FILE = ascii().about('Path of the log buffer file.');

export const onError = layout(
  'OnError',
  {
    offendingCommandCorrelationId: i64.at(0).about('Correlation id of the rejected command.'),
    errorCode: i32.at(8).about('One of ErrorCode.'),
    message: ascii().at(12),
  },
  { doc: 'The driver rejected a command.', source: 'aeron-client/ErrorResponseFlyweight' },
);

export const onAvailableImage = layout(
  'OnAvailableImage',
  {
    correlationId: i64.at(0).about('Id of the image.'),
    sessionId: i32.at(8),
    streamId: i32.at(12),
    subscriptionRegistrationId: i64.at(16),
    subscriberPositionId: i32.at(24).about('Id of the counter with the subscriber position.'),
    logFileName: LOG_FILE.at(28),
    sourceIdentity: ascii().about('Address of the publisher as `host:port`, or `aeron:ipc`.'),
  },
  { doc: 'A subscription has a new image.', source: 'aeron-client/ImageBuffersReadyFlyweight' },
);

export const onPublicationReady = layout(
  'OnPublicationReady',
  {
    correlationId: CORRELATION_ID.at(0),
    registrationId: i64.at(8).about('Registration id of the publication that created the log.'),
    sessionId: i32.at(16),
    streamId: i32.at(20),
    publicationLimitCounterId: i32.at(24),
    channelStatusCounterId: i32.at(28).about('-1 on IPC.'),
    logFileName: LOG_FILE.at(32),
  },
  { doc: 'A publication was added.', source: 'aeron-client/PublicationBuffersReadyFlyweight' },
);

export const onSubscriptionReady = layout(
  'OnSubscriptionReady',
  {
    correlationId: CORRELATION_ID.at(0),
    channelStatusCounterId: i32.at(8).about('-1 on IPC and for spies.'),
  },
  { doc: 'A subscription was added.', source: 'aeron-client/SubscriptionReadyFlyweight' },
);

export const onOperationSuccess = layout(
  'OnOperationSuccess',
  { correlationId: CORRELATION_ID.at(0) },
  { doc: 'A command succeeded, and has no other result.', source: 'aeron-client/OperationSucceededFlyweight' },
);

export const onUnavailableImage = layout(
  'OnUnavailableImage',
  {
    correlationId: i64.at(0).about('Id of the image.'),
    subscriptionRegistrationId: i64.at(8),
    streamId: i32.at(16),
    channel: ascii().at(20).about('Channel URI of the subscription.'),
  },
  { doc: 'An image of a subscription became unavailable.', source: 'aeron-client/ImageMessageFlyweight' },
);

export const onCounter = layout(
  'OnCounter',
  {
    correlationId: i64.at(0).about('Registration id of the counter.'),
    counterId: i32.at(8),
  },
  { doc: 'A counter was added or freed.', source: 'aeron-client/CounterUpdateFlyweight' },
);

export const onStaticCounter = layout(
  'OnStaticCounter',
  {
    correlationId: CORRELATION_ID.at(0),
    counterId: i32.at(8),
  },
  { doc: 'A static counter was found or added.', source: 'aeron-client/StaticCounterFlyweight' },
);

export const onClientTimeout = layout(
  'OnClientTimeout',
  { clientId: i64.at(0) },
  {
    doc: 'The driver removed a client that sent no heartbeat in time.',
    source: 'aeron-client/ClientTimeoutFlyweight',
  },
);

export const onPublicationError = layout(
  'OnPublicationError',
  {
    registrationId: i64.at(0).about('Registration id of the publication.'),
    destinationRegistrationId: i64.at(8).about('-1 unless the publication has manual destinations.'),
    sessionId: i32.at(16),
    streamId: i32.at(20),
    receiverId: opaque64.at(24),
    groupTag: opaque64.at(32).about('-1 if the receiver has none.'),
    addressType: i16.at(40).about('1 for IPv4, 2 for IPv6.'),
    sourcePort: u16.at(42),
    sourceAddress: bytes(16).at(44).about('An IPv4 address is padded with zeros.'),
    errorCode: i32.at(60),
    message: ascii().at(64),
  },
  {
    doc: 'A receiver sent an error frame to a publication.',
    source: 'aeron-client/PublicationErrorFrameFlyweight',
  },
);

export const onNextAvailableSessionId = layout(
  'OnNextAvailableSessionId',
  {
    correlationId: CORRELATION_ID.at(0),
    nextSessionId: i32.at(8),
  },
  {
    doc: 'A session id that no publication of the stream uses.',
    source: 'aeron-client/NextAvailableSessionIdFlyweight',
  },
);
