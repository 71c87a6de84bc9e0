// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core/internal';
import { ARCHIVE_SCHEMA } from '../archive/generated/archive-schema.ts';
import { KeepAliveRequestFlyweight } from '../archive/generated/keep-alive-request.ts';
import { StartRecordingRequestFlyweight } from '../archive/generated/start-recording-request.ts';
import { SbeRouter } from './router.ts';

const OFFSET = 32;
const TEMPLATE_ID_OFFSET = OFFSET + 2;
const SCHEMA_ID_OFFSET = OFFSET + 4;

interface Session {
  readonly requests: string[];
}

function startRecording() {
  const buffer = AtomicBuffer.allocate(256);
  const message = new StartRecordingRequestFlyweight().wrapAndApplyHeader(buffer, OFFSET).set({
    controlSessionId: 7,
    correlationId: 8,
    streamId: 1001,
    sourceLocation: 1,
    channel: 'aeron:ipc',
  });
  return { buffer, length: message.encodedLength };
}

describe('SbeRouter', () => {
  const router = new SbeRouter(ARCHIVE_SCHEMA, {
    StartRecordingRequest: (message, session: Session) =>
      session.requests.push(`record ${message.channel} ${message.streamId} for ${message.controlSessionId}`),
  });

  it('gives a message with its context to the handler and returns its result', () => {
    const session: Session = { requests: ['earlier'] };
    const { buffer, length } = startRecording();
    expect(router.route(buffer, OFFSET, length, session)).toBe(2);
    expect(session.requests).toEqual(['earlier', 'record aeron:ipc 1001 for 7']);
  });

  it('ignores messages without a handler, and those of newer schema versions', () => {
    const session: Session = { requests: [] };
    const buffer = AtomicBuffer.allocate(256);
    const { encodedLength } = new KeepAliveRequestFlyweight().wrapAndApplyHeader(buffer, OFFSET);
    expect(router.route(buffer, OFFSET, encodedLength, session)).toBeUndefined();
    buffer.putUint16(TEMPLATE_ID_OFFSET, 999);
    expect(router.route(buffer, OFFSET, encodedLength, session)).toBeUndefined();
    expect(session.requests).toEqual([]);
  });

  it('infers the type of its context', () => {
    const { buffer, length } = startRecording();
    expect(router.route(buffer, OFFSET, length, { requests: [] })).toBe(1);
    // @ts-expect-error The context is a Session.
    expect(() => router.route(buffer, OFFSET, length, 5)).toThrow(TypeError);
  });

  it('rejects a handler for a message that the schema lacks', () => {
    // @ts-expect-error The name is misspelt.
    expect(() => new SbeRouter(ARCHIVE_SCHEMA, { Pnig: () => 1 })).toThrow('name=Pnig');
  });

  it.each([
    [
      'an unknown message',
      TEMPLATE_ID_OFFSET,
      999,
      'no handler for message, so its content would be lost: schemaId=101 templateId=999',
    ],
    [
      'a message without a handler',
      TEMPLATE_ID_OFFSET,
      ARCHIVE_SCHEMA.messages.Ping.templateId,
      'no handler for message',
    ],
    ['another schema', SCHEMA_ID_OFFSET, 111, 'expected schemaId=101, actual=111'],
    ['a newer version', SCHEMA_ID_OFFSET + 2, ARCHIVE_SCHEMA.version + 1, 'its new fields would be lost'],
    ['an incomplete message', OFFSET, 200, 'too short'],
  ])('routeStrictly rejects %s', (_name, at, value, text) => {
    const session: Session = { requests: [] };
    const { buffer, length } = startRecording();
    expect(router.routeStrictly(buffer.subarray(OFFSET, length), session)).toBe(1);
    buffer.putUint16(at, value);
    expect(() => router.routeStrictly(buffer.subarray(OFFSET, length), session)).toThrow(
      expect.objectContaining({ code: 'INVALID_MESSAGE', message: expect.stringContaining(text) }),
    );
    expect(session.requests).toHaveLength(1);
  });

  it('rejects messages of another schema, and messages that are too short', () => {
    const session: Session = { requests: [] };
    const { buffer, length } = startRecording();
    const code = 'INVALID_MESSAGE';
    expect(() => router.route(buffer, OFFSET, 7, session)).toThrow(
      expect.objectContaining({ code, message: 'message is shorter than its header: length=7' }),
    );
    expect(() => router.route(buffer, OFFSET, length - 1, session)).toThrow(
      expect.objectContaining({
        code,
        message: `invalid StartRecordingRequest: too short for channel: length=${length - 1}`,
      }),
    );
    buffer.putUint16(SCHEMA_ID_OFFSET, 111);
    expect(() => router.route(buffer, OFFSET, length, session)).toThrow(
      expect.objectContaining({ code, message: 'expected schemaId=101, actual=111' }),
    );
    expect(session.requests).toEqual([]);
  });
});
