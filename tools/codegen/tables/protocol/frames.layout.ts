// SPDX-License-Identifier: Apache-2.0
/** Layouts of all UDP frames. Little-endian on the wire. Code: generated/, by tools/codegen. */
import { ascii, bytes, flags, i8, i32, i64, layout, opaque64, u8, u16 } from '../../layout.ts';

export const frameHeader = layout(
  'FrameHeader',
  {
    frameLength: i32
      .at(0)
      .about(
        'Length with this header, in bytes. In a term: 0 before the frame is written, negative while it is being written.',
      ),
    version: u8.at(4).about('Protocol version, 0.'),
    flags: u8.at(5),
    type: u16.at(6).about('One of FrameType.'),
  },
  { doc: 'Start of every frame.', source: 'aeron-client/HeaderFlyweight' },
);

export const dataHeader = layout(
  'DataHeader',
  frameHeader,
  {
    flags: flags(u8, { begin: 0x80, end: 0x40, endOfStream: 0x20, revoked: 0x10 }),
    termOffset: i32.at(8).about('Offset of the frame in its term, in bytes.'),
    sessionId: i32.at(12),
    streamId: i32.at(16),
    termId: i32.at(20),
    reservedValue: opaque64.at(24).about('An application-defined value. 0 by default.'),
  },
  {
    doc: 'Header of a data or padding frame, in terms and on the wire. The payload follows.',
    source: 'aeron-client/DataHeaderFlyweight',
  },
);

export const nak = layout(
  'Nak',
  frameHeader,
  {
    sessionId: i32.at(8),
    streamId: i32.at(12),
    termId: i32.at(16),
    termOffset: i32.at(20).about('Offset of the missing range in its term, in bytes.'),
    length: i32.at(24).about('Length of the missing range in bytes.'),
  },
  { doc: 'A receiver requests the retransmission of a missing range.', source: 'aeron-client/NakFlyweight' },
);

export const statusMessage = layout(
  'StatusMessage',
  frameHeader,
  {
    flags: flags(u8, { sendSetup: 0x80, endOfStream: 0x40 }),
    sessionId: i32.at(8),
    streamId: i32.at(12),
    consumptionTermId: i32.at(16),
    consumptionTermOffset: i32.at(20).about('End of what the receiver has consumed, as an offset in the term.'),
    receiverWindowLength: i32.at(24).about('Bytes that the receiver accepts after the consumption position.'),
    receiverId: opaque64.at(28).about('Chosen by the receiver. Unique among the receivers of a stream.'),
    groupTag: opaque64.at(36).about('Group tag of the receiver, for tagged flow control.').optional('frameLength'),
  },
  { doc: 'A receiver reports its position and window.', source: 'aeron-client/StatusMessageFlyweight' },
);

export const error = layout(
  'ErrorFrame',
  frameHeader,
  {
    flags: flags(u8, { groupTag: 0x08 }),
    sessionId: i32.at(8),
    streamId: i32.at(12),
    receiverId: opaque64.at(16),
    groupTag: opaque64.at(24).about('Only valid if the group tag flag is set.'),
    errorCode: i32.at(32).about('One of ErrorCode.'),
    message: ascii().at(36).about('At most ERROR_FRAME_MAX_MESSAGE_LENGTH bytes.'),
  },
  { doc: 'A receiver rejects the stream.', source: 'aeron-client/ErrorFlyweight' },
);

export const setup = layout(
  'Setup',
  frameHeader,
  {
    flags: flags(u8, { sendResponse: 0x80, group: 0x40 }),
    termOffset: i32.at(8).about('Position of the sender in the active term, as an offset in bytes.'),
    sessionId: i32.at(12),
    streamId: i32.at(16),
    initialTermId: i32.at(20),
    activeTermId: i32.at(24),
    termLength: i32.at(28),
    mtuLength: i32.at(32),
    ttl: i32.at(36).about('Time to live of multicast datagrams. 0 for unicast.'),
  },
  { doc: 'A sender announces a stream with its parameters.', source: 'aeron-client/SetupFlyweight' },
);

export const rttMeasurement = layout(
  'RttMeasurement',
  frameHeader,
  {
    flags: flags(u8, { reply: 0x80 }),
    sessionId: i32.at(8),
    streamId: i32.at(12),
    echoTimestampNs: opaque64
      .at(16)
      .about('Time of the request in ns, by the clock of the requester. Returned unchanged.'),
    receptionDeltaNs: i64.at(24).about('Time between reception and reply in ns.'),
    receiverId: opaque64.at(32),
  },
  { doc: 'A request or reply for measuring the round-trip time.', source: 'aeron-client/RttMeasurementFlyweight' },
);

export const responseSetup = layout(
  'ResponseSetup',
  frameHeader,
  {
    sessionId: i32.at(8),
    streamId: i32.at(12),
    responseSessionId: i32.at(16).about('Session id of the publication that sends the responses.'),
  },
  { doc: 'Notifies a requester of the session id of its responses.', source: 'aeron-client/ResponseSetupFlyweight' },
);

const resolutionHeader = {
  resolutionType: i8.at(0).about('1 for an IPv4 address, 2 for IPv6.'),
  flags: flags(u8.at(1), { self: 0x80 }),
  udpPort: u16.at(2),
  ageInMs: i32.at(4).about('Time since the last message from the driver, in ms.'),
};

export const resolutionEntryIpv4 = layout(
  'ResolutionEntryIpv4',
  {
    ...resolutionHeader,
    address: bytes(4).at(8),
    hostName: ascii('i16').at(12).about('1 to RESOLUTION_MAX_NAME_LENGTH bytes.'),
  },
  {
    doc: 'An entry of a resolution frame, with an IPv4 address. Entries follow the frame header.',
    source: 'aeron-client/ResolutionEntryFlyweight',
    alignment: 8,
  },
);

export const resolutionEntryIpv6 = layout(
  'ResolutionEntryIpv6',
  {
    ...resolutionHeader,
    address: bytes(16).at(8),
    hostName: ascii('i16').at(24).about('1 to RESOLUTION_MAX_NAME_LENGTH bytes.'),
  },
  {
    doc: 'An entry of a resolution frame, with an IPv6 address. Entries follow the frame header.',
    source: 'aeron-client/ResolutionEntryFlyweight',
    alignment: 8,
  },
);

export const optionHeader = layout(
  'OptionHeader',
  {
    optionLength: u16.at(0).about('Length with this header in bytes, before alignment to 4.'),
    type: u16.at(2).about('Type of the option. Bit 0x8000 means that a receiver may ignore it.'),
  },
  { doc: 'Header of an option. Reserved for secure transports.', source: 'aeron-client/aeron_option_header_t' },
);
