// SPDX-License-Identifier: Apache-2.0
/**
 * Formats messages between clients and driver, with the field labels that Aeron uses. A truncated message is printed as
 * `...`. The token of a termination request is a secret, so it is neither recorded nor shown.
 *
 * @source aeron-driver/DriverAdminCommandBinaryRenderer
 */
import {
  CounterMessageFlyweight,
  type DissectedFields,
  errorCodeName,
  LOGGED_MESSAGES,
  REMOVE_PUBLICATION_FLAGS_OFFSET,
  TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET,
} from '@aeron/codecs/internal';
import { AtomicBuffer, hexDump, printable } from '@aeron/core/internal';
import { TRUNCATION_MARK } from './plain-text.ts';

const LENGTH_WITH_REVOKE_FLAG = REMOVE_PUBLICATION_FLAGS_OFFSET + 8;
const CLIENT_FIELDS = 'clientId correlationId';
const DESTINATION_FIELDS = `registrationCorrelationId=resourceRegistrationId ${CLIENT_FIELDS} channel`;
const REGISTRATION_FIELDS = `registrationId ${CLIENT_FIELDS}`;
const PUBLICATION_READY_FIELDS =
  'sessionId streamId publicationLimitCounterId channelStatusCounterId correlationId registrationId logFileName';

/** The fields to print for each log event, in order. An item is `label=field`, or `field` if both are the same. */
const FIELDS_BY_EVENT: Readonly<Record<string, string>> = {
  CMD_IN_ADD_PUBLICATION: `streamId ${CLIENT_FIELDS} channel`,
  CMD_IN_ADD_EXCLUSIVE_PUBLICATION: `streamId ${CLIENT_FIELDS} channel`,
  CMD_IN_REMOVE_PUBLICATION: REGISTRATION_FIELDS,
  CMD_IN_ADD_SUBSCRIPTION: `streamId registrationCorrelationId ${CLIENT_FIELDS} channel`,
  CMD_IN_REMOVE_SUBSCRIPTION: REGISTRATION_FIELDS,
  CMD_IN_KEEPALIVE_CLIENT: CLIENT_FIELDS,
  CMD_IN_CLIENT_CLOSE: CLIENT_FIELDS,
  CMD_IN_ADD_DESTINATION: DESTINATION_FIELDS,
  CMD_IN_REMOVE_DESTINATION: DESTINATION_FIELDS,
  CMD_IN_ADD_RCV_DESTINATION: DESTINATION_FIELDS,
  CMD_IN_REMOVE_RCV_DESTINATION: DESTINATION_FIELDS,
  CMD_IN_REMOVE_DESTINATION_BY_ID: 'resourceRegistrationId destinationRegistrationId',
  CMD_IN_ADD_COUNTER: `typeId keyBufferOffset keyBufferLength labelBufferOffset labelBufferLength ${CLIENT_FIELDS}`,
  CMD_IN_REMOVE_COUNTER: REGISTRATION_FIELDS,
  CMD_IN_TERMINATE_DRIVER: 'clientId tokenBufferLength',
  CMD_IN_REJECT_IMAGE: `${CLIENT_FIELDS} imageCorrelationId position reason`,
  CMD_OUT_PUBLICATION_READY: PUBLICATION_READY_FIELDS,
  CMD_OUT_EXCLUSIVE_PUBLICATION_READY: PUBLICATION_READY_FIELDS,
  CMD_OUT_AVAILABLE_IMAGE:
    'sessionId streamId subscriberPositionId subscriptionRegistrationId correlationId sourceIdentity logFileName',
  CMD_OUT_ON_UNAVAILABLE_IMAGE: 'streamId correlationId subscriptionRegistrationId channel',
  CMD_OUT_ON_OPERATION_SUCCESS: 'correlationId',
  CMD_OUT_ERROR: 'offendingCommandCorrelationId errorCode message',
  CMD_OUT_SUBSCRIPTION_READY: 'correlationId channelStatusCounterId',
  CMD_OUT_COUNTER_READY: 'correlationId counterId',
  CMD_OUT_ON_UNAVAILABLE_COUNTER: 'correlationId counterId',
  CMD_OUT_ON_CLIENT_TIMEOUT: 'clientId',
};

/** Formats a client or driver message. @param isContentShown whether to dump a counter's key and label in hex. */
export function commandText(event: string, bytes: Uint8Array, isContentShown: boolean): string {
  const line = FIELDS_BY_EVENT[event];
  if (line === undefined) {
    return `COMMAND_UNKNOWN: ${event}`;
  }
  const fields = commandFields(event, bytes);
  if (fields === undefined) {
    return TRUNCATION_MARK;
  }
  const text = line.split(' ').map((key) => {
    const [label = key, field = label] = key.split('=');
    return `${label}=${printable(String(fields[field]))}`;
  });
  if (event === 'CMD_IN_REMOVE_PUBLICATION' && bytes.length >= LENGTH_WITH_REVOKE_FLAG) {
    text.push(`revoke=${fields['revokeFlag']}`);
  }
  return text.join(' ') + (event === 'CMD_IN_ADD_COUNTER' && isContentShown ? counterContent(fields) : '');
}

/** Decodes a message, omits secrets, and replaces error codes by names. Returns undefined for a truncated message. */
export function commandFields(event: string, bytes: Uint8Array): DissectedFields | undefined {
  const layout = LOGGED_MESSAGES.get(event)?.layout;
  if (layout === undefined || bytes.length < layout.minLength) {
    return undefined;
  }
  const buffer = new AtomicBuffer(bytes);
  const fields = layout.dissect(buffer, 0, bytes.length);
  if ('problem' in fields) {
    return undefined;
  }
  switch (event) {
    case 'CMD_IN_TERMINATE_DRIVER': {
      const { token: _, ...otherFields } = fields;
      return { ...otherFields, tokenBufferLength: buffer.getInt32(TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET) };
    }
    case 'CMD_IN_ADD_COUNTER':
      return { ...fields, ...counterOffsets(buffer) };
    case 'CMD_OUT_ERROR':
      return { ...fields, errorCode: errorCodeName(Number(fields['errorCode'])) };
    default:
      return fields;
  }
}

function counterOffsets(buffer: AtomicBuffer) {
  const counter = new CounterMessageFlyweight().wrap(buffer, 0);
  return {
    keyBufferOffset: counter.keyOffset,
    keyBufferLength: counter.keyLength,
    labelBufferOffset: counter.labelOffset,
    labelBufferLength: counter.labelLength,
  };
}

function counterContent({ key, label }: DissectedFields): string {
  const part = (name: string, content: Uint8Array): string =>
    content.length === 0 ? '' : ` ${name}=\n${hexDump(content)}`;
  const keyBytes = key instanceof Uint8Array ? key : new Uint8Array(0);
  return part('keyBuffer', keyBytes) + part('label', Buffer.from(String(label), 'latin1'));
}
