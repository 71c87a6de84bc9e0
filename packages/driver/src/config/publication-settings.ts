// SPDX-License-Identifier: Apache-2.0
/** Settings for publications and their terms. */
import { boolean, duration, INT32_MAX, integer, settingsTable, size } from '@aeron/core/internal';
import { integerParameter, sizeParameter } from './checks.ts';

const INT32_MIN = -(2 ** 31);

export const publicationSettings = settingsTable(
  {
    publicationTermBufferLength: size({
      property: 'aeron.term.buffer.length',
      isBasic: true,
      ...sizeParameter('termLength'),
      default: '16m',
      doc: 'Term length of a network publication. Its log buffer has three terms. Must be a power of two.',
    }),
    ipcTermBufferLength: size({
      property: 'aeron.ipc.term.buffer.length',
      isBasic: true,
      ...sizeParameter('termLength'),
      default: '64m',
      doc: 'Term length of an IPC publication. Its log buffer has three terms. Must be a power of two.',
    }),
    termBufferSparseFile: boolean({
      property: 'aeron.term.buffer.sparse.file',
      uriParameter: 'sparse',
      default: true,
      doc: 'Creates log buffers as sparse files, which use disk space only for written data.',
    }),
    mtuLength: size({
      property: 'aeron.mtu.length',
      isClamped: true,
      isBasic: true,
      ...sizeParameter('mtu'),
      default: '1408',
      doc: 'Maximum frame length of a network publication, including the header of 32 bytes. If you set it, it also limits datagrams, which otherwise follow the path. Must be a multiple of 32 and fit into the initial receiver window and the send buffer.',
    }),
    ipcMtuLength: size({
      property: 'aeron.ipc.mtu.length',
      isClamped: true,
      ...sizeParameter('mtu'),
      default: '1408',
      doc: 'Maximum frame length of an IPC publication, including the header of 32 bytes. Must be a multiple of 32. Larger messages are fragmented.',
    }),
    publicationTermWindowLength: size({
      property: 'aeron.publication.term.window.length',
      isClamped: true,
      uriParameter: 'pub-wnd',
      default: '0',
      max: '1g',
      doc: 'Maximum bytes by which a publisher can be ahead of what the driver has sent. The limit is half a term, which 0 selects.',
    }),
    ipcPublicationTermWindowLength: size({
      property: 'aeron.ipc.publication.term.window.length',
      isClamped: true,
      uriParameter: 'pub-wnd',
      default: '0',
      max: '1g',
      doc: 'Maximum bytes by which an IPC publisher can be ahead of the slowest subscriber. The limit is half a term, which 0 selects.',
    }),
    publicationLingerTimeoutNs: duration({
      property: 'aeron.publication.linger.timeout',
      uriParameter: 'linger',
      default: '5s',
      doc: 'How long a closed publication still serves retransmits after it has sent all its data.',
    }),
    closeTimeoutNs: duration({
      property: 'aeron.driver.close.timeout',
      default: '3s',
      doc: 'How long `close` waits for published messages to reach receivers and be read by local subscribers. The driver waits only for Node clients. `close` does not wait in INVOKER mode.',
    }),
    publicationUnblockTimeoutNs: duration({
      property: 'aeron.publication.unblock.timeout',
      debugFactor: 1.5,
      default: '15s',
      doc: 'Time after which the driver skips an incomplete message from a dead publisher. Must be longer than the client liveness timeout.',
    }),
    publicationConnectionTimeoutNs: duration({
      property: 'aeron.publication.connection.timeout',
      uriParameter: 'connection-timeout',
      default: '5s',
      doc: 'Time without status messages from any receiver after which a publication counts as disconnected.',
    }),
    publicationReservedSessionIdLow: integer({
      property: 'aeron.publication.reserved.session.id.low',
      default: -1,
      min: INT32_MIN,
      max: INT32_MAX,
      doc: 'Lowest id of the reserved session id range, which the driver never assigns automatically.',
    }),
    publicationReservedSessionIdHigh: integer({
      property: 'aeron.publication.reserved.session.id.high',
      default: 1000,
      min: INT32_MIN,
      max: INT32_MAX,
      doc: 'Highest id of the reserved session id range, which the driver never assigns automatically.',
    }),
    spiesSimulateConnection: boolean({
      property: 'aeron.spies.simulate.connection',
      uriParameter: 'ssc',
      default: false,
      doc: 'Whether a UDP publication counts as connected if it has only spies and no network receivers.',
    }),
    maxResend: integer({
      property: 'aeron.max.resend',
      isClamped: true,
      ...integerParameter('maxResend'),
      default: 16,
      doc: 'Maximum number of concurrent retransmits of a multicast or multi-destination publication.',
    }),
    retransmitUnicastDelayNs: duration({
      property: 'aeron.retransmit.unicast.delay',
      default: '0ns',
      doc: 'Delay between a NAK and its retransmit.',
    }),
    retransmitUnicastLingerNs: duration({
      property: 'aeron.retransmit.unicast.linger',
      default: '10ms',
      doc: 'Time after a retransmit in which NAKs for the same data are ignored.',
    }),
    sendToStatusMessagePollRatio: integer({
      property: 'aeron.send.to.status.poll.ratio',
      isClamped: true,
      default: 6,
      min: 1,
      max: 255,
      doc: 'How often a busy sender checks for status messages and NAKs from receivers. It checks once in this many iterations.',
    }),
    maxMessagesPerSend: integer({
      property: 'aeron.network.publication.max.messages.per.send',
      isClamped: true,
      default: 4,
      min: 1,
      max: 16,
      doc:
        'Maximum number of send calls for a publication in one duty cycle. Each call sends one datagram, or up to 64 datagrams with the ' +
        'transports `batch` and `offload`.',
    }),
  },
  'Publications and terms',
);
