// SPDX-License-Identifier: Apache-2.0
/**
 * Formats the messages between an archive and its clients. The names and the order of the fields follow Java Aeron,
 * which leaves out some fields. Credentials are redacted in the records; only their length is shown.
 *
 * @source aeron-archive/ArchiveControlBinaryRenderer
 */
import { ARCHIVE_SCHEMA, ControlResponseCode, RecordingSignal, SourceLocation } from '@aeron/codecs/internal-archive';
import type { SbeFlyweight } from '@aeron/codecs/sbe';
import { AtomicBuffer, printable } from '@aeron/core/internal';
import { TRUNCATION_MARK } from './plain-text.ts';

const HEADER_LENGTH = 8;
const REQUEST_FIELDS = 'controlSessionId correlationId';
const CREDENTIALS_FIELD = 'encodedCredentials';

type Fields = Readonly<Record<string, unknown>>;

const MESSAGES: ReadonlyMap<number, { readonly name: string; readonly flyweight: SbeFlyweight }> = new Map(
  Object.entries(ARCHIVE_SCHEMA.messages).map(([name, { templateId, Flyweight }]) => [
    templateId,
    { name, flyweight: new Flyweight() },
  ]),
);

/** The fields to print for some messages. Any other message prints all its fields, in the order of the schema. */
const FIELDS_BY_MESSAGE: Readonly<Record<string, string>> = {
  AuthConnectRequest: 'correlationId responseStreamId version responseChannel encodedCredentialsLength clientInfo',
  BoundedReplayRequest: `${REQUEST_FIELDS} recordingId position length limitCounterId replayStreamId replayChannel`,
  DetachSegmentsRequest: `${REQUEST_FIELDS} recordingId`,
  ListRecordingSubscriptionsRequest: `${REQUEST_FIELDS} pseudoIndex applyStreamId subscriptionCount streamId channel`,
  ReplayRequest: `${REQUEST_FIELDS} recordingId position length replayStreamId replayChannel`,
  ReplicateRequest2:
    `${REQUEST_FIELDS} srcRecordingId dstRecordingId stopPosition channelTagId subscriptionTagId srcControlStreamId ` +
    'srcControlChannel liveDestination replicationChannel',
};

const ENUMS_BY_FIELD: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  code: ControlResponseCode,
  signal: RecordingSignal,
  sourceLocation: SourceLocation,
};

export function sbeText(bytes: Uint8Array): string {
  const message = archiveMessage(bytes);
  if (message !== undefined) {
    const { name, fields } = message;
    const keys = FIELDS_BY_MESSAGE[name]?.split(' ') ?? Object.keys(fields);
    return keys.map((key) => `${key}=${printable(String(fields[key]))}`).join(' ');
  }
  if (bytes.length < HEADER_LENGTH || readHeaderFields(bytes).schemaId === ARCHIVE_SCHEMA.id) {
    return TRUNCATION_MARK;
  }
  const { blockLength, templateId, schemaId, version } = readHeaderFields(bytes);
  return `schemaId=${schemaId} templateId=${templateId} version=${version} blockLength=${blockLength} length=${bytes.length}`;
}

/**
 * Returns the name and all fields of a message. If the message is truncated or belongs to another schema, returns the
 * fields of its header instead.
 */
export function sbeFields(bytes: Uint8Array): Fields {
  const message = archiveMessage(bytes);
  return message === undefined
    ? { ...readHeaderFields(bytes), length: bytes.length }
    : { message: message.name, ...message.fields };
}

/** Decodes an archive control message. @returns undefined if it is truncated or belongs to another schema. */
function archiveMessage(bytes: Uint8Array): { readonly name: string; readonly fields: Fields } | undefined {
  const { schemaId, templateId } = readHeaderFields(bytes);
  const messageEntry = schemaId === ARCHIVE_SCHEMA.id ? MESSAGES.get(templateId) : undefined;
  if (messageEntry === undefined) {
    return undefined;
  }
  const { name, flyweight } = messageEntry;
  flyweight.wrap(new AtomicBuffer(bytes), 0);
  if (flyweight.validate(bytes.length) !== undefined) {
    return undefined;
  }
  const fields = Object.entries(flyweight.toObject()).map(([key, value]) =>
    key === CREDENTIALS_FIELD ? [`${key}Length`, (value as Uint8Array).length] : [key, nameOrValue(key, value)],
  );
  return { name, fields: Object.fromEntries(fields) as Fields };
}

/** Replaces the value of an enum or a boolean by its name. Other values stay as they are. */
function nameOrValue(key: string, value: unknown): unknown {
  if (typeof value === 'boolean') {
    return value ? 'TRUE' : 'FALSE';
  }
  const names = Object.entries(ENUMS_BY_FIELD[key] ?? {});
  return names.find(([, number]) => number === value)?.[0] ?? value;
}

function readHeaderFields(bytes: Uint8Array) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const readUint16At = (offset: number): number => (bytes.length < HEADER_LENGTH ? 0 : view.getUint16(offset, true));
  return {
    blockLength: readUint16At(0),
    templateId: readUint16At(2),
    schemaId: readUint16At(4),
    version: readUint16At(6),
  };
}
