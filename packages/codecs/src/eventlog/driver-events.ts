// SPDX-License-Identifier: Apache-2.0
/**
 * Events of the media driver. The ids 9 to 11, 18 to 22 and 27 to 29 are no longer used. @source
 * aeron-driver/DriverEventCode
 */
import { EventTypeCode, event, eventTable } from './event-table.ts';

const COMMAND = { buffer: 'command' } as const;
const COMMAND_FORM = { body: 'buffer', text: '{buffer}' };
const FRAME = { dstAddress: 'address', dstPort: 'i32', buffer: 'frame' } as const;
const FRAME_FORM = { body: 'dstAddress:dstPort buffer', text: 'address={dstAddress}:{dstPort} {buffer}' };
const TEXT_FIELDS = { value: 'text' } as const;
const TEXT_FORM = { body: 'value', text: '{value}' };
const NEIGHBOR = { address: 'address', port: 'i32' } as const;
const NEIGHBOR_FORM = { body: 'address:port', text: '{address}:{port}' };
const RECEIVER = {
  receiverId: 'i64',
  sessionId: 'i32',
  streamId: 'i32',
  channel: 'text',
  receiverCount: 'i32',
} as const;
const RECEIVER_FORM = { body: 'receiverCount receiverId sessionId streamId channel' };
const GAP_FIELDS = { sessionId: 'i32', streamId: 'i32', termId: 'i32', termOffset: 'i32' } as const;
const NAK = { address: 'address', port: 'i32', ...GAP_FIELDS, nakLength: 'i32', channel: 'text' } as const;
const NAK_FORM = {
  body: 'address:port sessionId streamId termId termOffset nakLength channel',
  text: 'address={address}:{port} sessionId streamId termId termOffset length={nakLength} channel',
};
const REVOKE = { revokedPos: 'i64', sessionId: 'i32', streamId: 'i32', channel: 'text' } as const;

const command = (id: number, doc: string) => event(id, doc, COMMAND, COMMAND_FORM);

export const driverEvents = eventTable(
  { context: 'DRIVER', typeCode: EventTypeCode.DRIVER, property: 'aeron.event.log' },
  {
    FRAME_IN: event(1, 'a datagram was received from the address shown', FRAME, FRAME_FORM),
    FRAME_OUT: event(2, 'a datagram was sent', FRAME, FRAME_FORM),
    CMD_IN_ADD_PUBLICATION: command(3, 'a client adds a publication'),
    CMD_IN_REMOVE_PUBLICATION: command(4, 'a client removes or revokes a publication'),
    CMD_IN_ADD_SUBSCRIPTION: command(5, 'a client adds a subscription'),
    CMD_IN_REMOVE_SUBSCRIPTION: command(6, 'a client removes a subscription'),
    CMD_OUT_PUBLICATION_READY: command(7, 'response to a client: the publication is ready'),
    CMD_OUT_AVAILABLE_IMAGE: command(8, 'notification to a client: a new image is available'),
    CMD_OUT_ON_OPERATION_SUCCESS: command(12, 'response to a client: the command succeeded'),
    CMD_IN_KEEPALIVE_CLIENT: command(13, 'a client sends a heartbeat'),
    REMOVE_PUBLICATION_CLEANUP: event(
      14,
      'a network publication is freed',
      { channel: 'text', sessionId: 'i32', streamId: 'i32' },
      { body: 'sessionId streamId channel' },
    ),
    REMOVE_SUBSCRIPTION_CLEANUP: event(
      15,
      'a subscription is freed',
      { channel: 'text', streamId: 'i32', subscriptionId: 'i64' },
      { body: 'streamId subscriptionId channel', text: 'streamId id={subscriptionId} channel' },
    ),
    REMOVE_IMAGE_CLEANUP: event(
      16,
      'an image is freed',
      { channel: 'text', sessionId: 'i32', streamId: 'i32', correlationId: 'i64' },
      { body: 'sessionId streamId correlationId channel', text: 'sessionId streamId id={correlationId} channel' },
    ),
    CMD_OUT_ON_UNAVAILABLE_IMAGE: command(17, 'notification to a client: an image is unavailable'),
    SEND_CHANNEL_CREATION: event(23, 'a channel endpoint for publications is created', TEXT_FIELDS, TEXT_FORM),
    RECEIVE_CHANNEL_CREATION: event(24, 'a channel endpoint for subscriptions is created', TEXT_FIELDS, TEXT_FORM),
    SEND_CHANNEL_CLOSE: event(25, 'a channel endpoint for publications is closed', TEXT_FIELDS, TEXT_FORM),
    RECEIVE_CHANNEL_CLOSE: event(26, 'a channel endpoint for subscriptions is closed', TEXT_FIELDS, TEXT_FORM),
    CMD_IN_ADD_DESTINATION: command(30, 'a client adds a destination to a publication'),
    CMD_IN_REMOVE_DESTINATION: command(31, 'a client removes a destination of a publication'),
    CMD_IN_ADD_EXCLUSIVE_PUBLICATION: command(32, 'a client adds an exclusive publication'),
    CMD_OUT_EXCLUSIVE_PUBLICATION_READY: command(33, 'response to a client: the exclusive publication is ready'),
    CMD_OUT_ERROR: command(34, 'response to a client: the command failed'),
    CMD_IN_ADD_COUNTER: command(35, 'a client adds a counter'),
    CMD_IN_REMOVE_COUNTER: command(36, 'a client removes a counter'),
    CMD_OUT_SUBSCRIPTION_READY: command(37, 'response to a client: the subscription is ready'),
    CMD_OUT_COUNTER_READY: command(38, 'notification to all clients: a new counter is available'),
    CMD_OUT_ON_UNAVAILABLE_COUNTER: command(39, 'notification to all clients: a counter was freed'),
    CMD_IN_CLIENT_CLOSE: command(40, 'a client closes'),
    CMD_IN_ADD_RCV_DESTINATION: command(41, 'a client adds a destination to a subscription'),
    CMD_IN_REMOVE_RCV_DESTINATION: command(42, 'a client removes a destination of a subscription'),
    CMD_OUT_ON_CLIENT_TIMEOUT: command(
      43,
      'notification to a client: the driver closed the client, because its keepalive timed out',
    ),
    CMD_IN_TERMINATE_DRIVER: command(
      44,
      'a client asks the driver to shut down (the event log redacts the termination token)',
    ),
    UNTETHERED_SUBSCRIPTION_STATE_CHANGE: event(
      45,
      'an untethered subscription changes state on one stream',
      { oldState: 'enum', newState: 'enum', subscriptionId: 'i64', streamId: 'i32', sessionId: 'i32' },
      {
        body: 'subscriptionId streamId sessionId oldState>newState',
        text: 'subscriptionId streamId sessionId {oldState} -> {newState}',
      },
    ),
    NAME_RESOLUTION_NEIGHBOR_ADDED: event(46, 'the name resolver discovers another driver', NEIGHBOR, NEIGHBOR_FORM),
    NAME_RESOLUTION_NEIGHBOR_REMOVED: event(47, 'the name resolver removes a driver', NEIGHBOR, NEIGHBOR_FORM),
    FLOW_CONTROL_RECEIVER_ADDED: event(48, 'flow control adds a receiver', RECEIVER, RECEIVER_FORM),
    FLOW_CONTROL_RECEIVER_REMOVED: event(49, 'flow control removes a receiver', RECEIVER, RECEIVER_FORM),
    NAME_RESOLUTION_RESOLVE: event(
      50,
      'a name resolution succeeds or fails',
      { resolverName: 'text', durationNs: 'i64', name: 'text', isReResolution: 'bool', address: 'address' },
      {
        body: 'isReResolution durationNs resolverName name address',
        text: 'resolver={resolverName} durationNs name isReResolution address',
      },
    ),
    TEXT_DATA: event(
      51,
      'an application that embeds the driver logs its own text (the driver itself never logs this event)',
      TEXT_FIELDS,
      TEXT_FORM,
    ),
    NAME_RESOLUTION_LOOKUP: event(
      52,
      'the name resolver maps a name to another name, before it resolves the result to an address',
      { resolverName: 'text', durationNs: 'i64', name: 'text', isReLookup: 'bool', resolvedName: 'text' },
      {
        body: 'isReLookup durationNs resolverName name resolvedName',
        text: 'resolver={resolverName} durationNs name isReLookup resolvedName',
      },
    ),
    NAME_RESOLUTION_HOST_NAME: event(
      53,
      'the name of this host was looked up (only drivers up to version 1.44 log this event)',
      {
        durationNs: 'i64',
        hostName: 'text',
      },
    ),
    NAK_SENT: event(54, 'a receiver requests a retransmission', NAK, NAK_FORM),
    RESEND: event(
      55,
      'a sender retransmits lost data',
      { ...GAP_FIELDS, resendLength: 'i32', channel: 'text' },
      {
        body: 'sessionId streamId termId termOffset resendLength channel',
        text: 'sessionId streamId termId termOffset length={resendLength} channel',
      },
    ),
    CMD_IN_REMOVE_DESTINATION_BY_ID: command(56, 'a client removes a destination by its registration id'),
    CMD_IN_REJECT_IMAGE: command(57, 'a client rejects an image'),
    NAK_RECEIVED: event(58, 'a sender receives a request for a retransmission', NAK, NAK_FORM),
    PUBLICATION_REVOKE: event(59, 'a publication is revoked', REVOKE),
    PUBLICATION_IMAGE_REVOKE: event(60, 'the publication of an image was revoked', REVOKE),
    START: event(61, 'logging starts', { version: 'text' }),
  },
  {
    groups: { admin: (_, { id }) => id > 2 },
    formerNames: { SEND_NAK_MESSAGE: 'NAK_SENT', GENERIC_MESSAGE: 'TEXT_DATA' },
  },
);

export type DriverEventName = keyof typeof driverEvents.rows;
