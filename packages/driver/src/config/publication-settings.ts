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
      doc: 'Length of each of the three terms of a network publication. Must be a power of two.',
    }),
    ipcTermBufferLength: size({
      property: 'aeron.ipc.term.buffer.length',
      isBasic: true,
      ...sizeParameter('termLength'),
      default: '64m',
      doc: 'Length of each of the three terms of an IPC publication. Must be a power of two.',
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
      doc: 'Maximum datagram length of a network publication, including the frame header of 32 bytes. Must be a multiple of 32 and fit into the initial receiver window and the send buffer.',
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
      doc: 'Maximum bytes by which a publisher can be ahead of the sender. At most half a term. 0 means half a term.',
    }),
    ipcPublicationTermWindowLength: size({
      property: 'aeron.ipc.publication.term.window.length',
      isClamped: true,
      uriParameter: 'pub-wnd',
      default: '0',
      max: '1g',
      doc: 'Maximum bytes by which an IPC publisher can be ahead of the slowest subscriber. At most half a term. 0 means half a term.',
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
      doc: 'How long `close` waits for published messages to reach receivers and be read by local subscribers. It waits only for Node clients, not for Java or C clients. `close` does not wait in INVOKER mode.',
    }),
    publicationUnblockTimeoutNs: duration({
      property: 'aeron.publication.unblock.timeout',
      debugFactor: 1.5,
      default: '15s',
      doc: 'Time after which the driver skips an incomplete message from a dead publisher. Must be longer than the client liveness timeout.',
    }),
    publicationConnectionTimeoutNs: duration({
      property: 'aeron.publication.connection.timeout',
      default: '5s',
      doc: 'Time without status messages after which a publication is disconnected.',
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
      doc: 'Whether a publication is connected if it has spies but no receivers.',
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
      doc: 'Delay between a NAK and the retransmit.',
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
      doc: 'Number of duty cycles that send data before the sender polls for status messages and NAKs.',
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
