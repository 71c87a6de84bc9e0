// SPDX-License-Identifier: Apache-2.0
/** Layout table of the metadata in the last 4096 bytes of a log buffer file. Code: generated/. */
import { array, bytes, i32, i64, offsets, opaque64, reserved, u8 } from '../../layout.ts';

const BOOLEAN = u8.about('1 or 0.');

export const logMetadata = offsets(
  'LogMetadata',
  {
    termTailCounters: array(i64, 3)
      .at(0)
      .about('One per partition, 8 bytes each: term id in the high half, tail in the low.'),
    activeTermCount: i32.at(24).about('Number of completed terms; selects the active partition.'),
    pad1: reserved(100).at(28),
    endOfStreamPosition: i64.at(128).about('The largest int64 until known.'),
    isConnected: i32.at(136).about('1 or 0.'),
    activeTransportCount: i32.at(140),
    pad2: reserved(112).at(144),
    correlationId: i64.at(256).about('Registration id of the publication, or correlation id of the image.'),
    initialTermId: i32.at(264),
    defaultFrameHeaderLength: i32.at(268),
    mtuLength: i32.at(272),
    termLength: i32.at(276),
    pageSize: i32.at(280),
    publicationWindowLength: i32.at(284),
    receiverWindowLength: i32.at(288),
    socketSndbufLength: i32.at(292),
    osDefaultSocketSndbufLength: i32.at(296),
    osMaxSocketSndbufLength: i32.at(300),
    socketRcvbufLength: i32.at(304),
    osDefaultSocketRcvbufLength: i32.at(308),
    osMaxSocketRcvbufLength: i32.at(312),
    maxResend: i32.at(316),
    defaultFrameHeader: bytes(128).at(320).about('The first 32 bytes are a data header, prepared by the driver.'),
    entityTag: opaque64.at(448),
    responseCorrelationId: i64.at(456),
    lingerTimeoutNs: i64.at(464),
    untetheredWindowLimitTimeoutNs: i64.at(472),
    untetheredRestingTimeoutNs: i64.at(480),
    group: BOOLEAN.at(488),
    isResponse: BOOLEAN.at(489),
    rejoin: BOOLEAN.at(490),
    reliable: BOOLEAN.at(491),
    sparse: BOOLEAN.at(492),
    signalEos: BOOLEAN.at(493),
    spiesSimulateConnection: BOOLEAN.at(494),
    tether: BOOLEAN.at(495),
    isPublicationRevoked: BOOLEAN.at(496),
    type: u8.at(497).about('0 concurrent publication, 1 exclusive publication, 2 image.'),
    pad3: reserved(2).at(498),
    untetheredLingerTimeoutNs: i64.at(500).about('Not aligned to 8: no ordered access.'),
    unused: reserved(3248).at(508),
    maxWindowLength: i32.at(3756).about("Extension: the length to which an image's receiver window can grow."),
    reservedPosition: i64.at(3760).about('Extension: the driver has reserved memory up to here. 0 means no limit.'),
    requestedLength: i32.at(3768).about('Extension: the number of bytes that a publisher requests from the driver.'),
    isMemoryStarved: i32.at(3772).about('Extension: 1 if the stream has less memory than it needs.'),
    ackedPosition: i64.at(3776).about('Extension: all connected receivers have received the stream up to here.'),
    abandonedPosition: i64
      .at(3784)
      .about('Extension: a receiver became unreachable before it acknowledged this position.'),
    receiptRequestCount: i32.at(3792).about('Extension: incremented to make the sender request receipts.'),
    hasReceipts: i32.at(3796).about('Extension: 1 if the sender responds to receipt requests.'),
    isDeliveredAtClose: i32.at(3800).about('Extension: 1 if a closing driver waits for this stream.'),
    identityLength: i32.at(3804).about('Extension: the length of the next field.'),
    identity: bytes(96).at(3808).about("Extension: the publisher's identity, in ASCII."),
    waitQueues: bytes(192).at(3904).about('Extension: the wait queues of threads that sleep until this log changes.'),
  },
  { doc: 'Metadata of a log buffer.', source: 'aeron-client/LogBufferDescriptor' },
);
