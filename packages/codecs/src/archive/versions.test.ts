// SPDX-License-Identifier: Apache-2.0
/**
 * Messages of older clients and archives, whose blocks are shorter.
 *
 * @source aeron-archive/ControlSessionAdapterV6Test
 */
import { AtomicBuffer } from '@aeron/core/internal';
import type { SbeFlyweight } from '../sbe/flyweight.ts';
import { AuthConnectRequestFlyweight } from './generated/auth-connect-request.ts';
import { BoundedReplayRequestFlyweight } from './generated/bounded-replay-request.ts';
import { ControlResponseFlyweight } from './generated/control-response.ts';
import { ReplayRequestFlyweight } from './generated/replay-request.ts';
import { ReplicateRequest2Flyweight } from './generated/replicate-request2.ts';

const HEADER_LENGTH = 8;
const FILLER = 0x7f;
const STREAM_ID = 1001;

/**
 * A message with the header of an older sender, a block full of the same byte, and then text in each variable-length
 * field.
 */
function received<F extends SbeFlyweight>(message: F, version: number, blockLength: number, ...texts: string[]) {
  const block = Buffer.alloc(HEADER_LENGTH + blockLength, FILLER);
  block.writeUInt16LE(blockLength, 0);
  block.writeUInt16LE(version, 6);
  const data = texts.flatMap((text) => {
    const length = Buffer.alloc(4);
    length.writeInt32LE(text.length);
    return [length, Buffer.from(text)];
  });
  const bytes = Buffer.concat([block, ...data]);
  message.wrap(new AtomicBuffer(bytes), 0);
  expect(message.validate(bytes.length)).toBeUndefined();
  expect(message.encodedLength).toBe(bytes.length);
  expect(message.validate(bytes.length - 1)).toMatch(/^too short/);
  return message;
}

describe('messages of older schema versions', () => {
  it.each([
    [3, 28, 0],
    [4, 32, 0x7f7f7f7f],
  ])('ControlResponse of version %i', (version, blockLength, protocolVersion) => {
    const response = received(new ControlResponseFlyweight(), version, blockLength, 'rejected');
    expect(response).toMatchObject({ version: protocolVersion, errorMessage: 'rejected' });
  });

  it.each([
    [6, 44, -1, -1n],
    [7, 48, 0x7f7f7f7f, -1n],
    [10, 56, 0x7f7f7f7f, 0x7f7f7f7f7f7f7f7fn],
  ])('ReplayRequest of version %i', (version, blockLength, fileIoMaxLength, replayToken) => {
    const request = received(new ReplayRequestFlyweight(), version, blockLength, 'aeron:ipc');
    expect(request).toMatchObject({ fileIoMaxLength, replayToken, replayChannel: 'aeron:ipc' });
  });

  it.each([
    [6, 48, -1, -1n],
    [9, 52, 0x7f7f7f7f, -1n],
    [10, 60, 0x7f7f7f7f, 0x7f7f7f7f7f7f7f7fn],
  ])('BoundedReplayRequest of version %i', (version, blockLength, fileIoMaxLength, replayToken) => {
    const request = received(new BoundedReplayRequestFlyweight(), version, blockLength, 'aeron:ipc');
    expect(request).toMatchObject({ fileIoMaxLength, replayToken, replayChannel: 'aeron:ipc' });
  });

  it.each([
    [6, 60, -1, -1, [], ''],
    [7, 64, 0x7f7f7f7f, -1, [], ''],
    [8, 68, 0x7f7f7f7f, 0x7f7f7f7f, ['secret'], ''],
    [10, 68, 0x7f7f7f7f, 0x7f7f7f7f, ['secret', 'aeron:udp'], 'aeron:udp'],
  ])(
    'ReplicateRequest2 of version %i',
    (version, blockLength, fileIoMaxLength, replicationSessionId, newerData, srcResponseChannel) => {
      const message = new ReplicateRequest2Flyweight();
      const request = received(message, version, blockLength, 'control', 'live', 'replication', ...newerData);
      expect(request).toMatchObject({
        fileIoMaxLength,
        replicationSessionId,
        srcControlChannel: 'control',
        liveDestination: 'live',
        replicationChannel: 'replication',
        srcResponseChannel,
      });
      expect(Buffer.from(request.encodedCredentials).toString()).toBe(newerData[0] ?? '');
    },
  );

  it('AuthConnectRequest without information about the client', () => {
    const request = received(new AuthConnectRequestFlyweight(), 11, 16, 'aeron:udp', 'secret');
    expect(request).toMatchObject({ responseChannel: 'aeron:udp', clientInfo: '', clientInfoLength: 0 });
  });

  it('is rejected if its block is shorter than that of its version', () => {
    const request = new ReplayRequestFlyweight().wrapAndApplyHeader(AtomicBuffer.allocate(256), 0);
    request.replayStreamId = STREAM_ID;
    request.replayChannel = 'aeron:ipc';
    const length = request.encodedLength;
    request.buffer.putUint16(0, 55);
    expect(request.wrap(request.buffer, 0).validate(length)).toBe(`too short: length=${length}`);
  });
});
