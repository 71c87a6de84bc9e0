// SPDX-License-Identifier: Apache-2.0
/** Settings for sockets. */
import { boolean, choice, DATAGRAM_TRANSPORTS, integer, list, settingsTable, size, text } from '@aeron/core/internal';
import { integerParameter, portRangeProblem, sizeParameter } from './checks.ts';

const RANGE_DOC = 'Port range for a channel with port 0, written as `low high`. Default: any port.';

export const socketSettings = settingsTable(
  {
    datagramTransport: choice(['auto', ...DATAGRAM_TRANSPORTS], {
      property: 'aeron.driver.datagram.transport',
      default: 'auto',
      doc:
        'How datagrams are sent and received. `dgram` works on all systems. `batch` (Linux) transfers several datagrams per system call. ' +
        '`offload` (Linux) also lets the kernel segment and coalesce them (UDP_SEGMENT, UDP_GRO). auto picks the fastest that works in this thread. The counter `Datagram transport` shows which transport is in use.',
    }),
    socketReceiveBufferLength: size({
      property: 'aeron.socket.so_rcvbuf',
      isClamped: true,
      isBasic: true,
      ...sizeParameter('socketRcvbufLength'),
      doc: 'Length of the receive buffer of sockets. 0: system default. Must be at least the initial receiver window. Default: as large as the system allows, up to 4 MiB.',
    }),
    socketSendBufferLength: size({
      property: 'aeron.socket.so_sndbuf',
      isClamped: true,
      ...sizeParameter('socketSndbufLength'),
      default: '0',
      doc: 'Length of the send buffer of sockets. 0: system default, or up to 4 MiB for several destinations. Must be at least the MTU.',
    }),
    socketMulticastTtl: integer({
      property: 'aeron.socket.multicast.ttl',
      isClamped: true,
      ...integerParameter('ttl'),
      default: 0,
      doc: 'Maximum number of hops of multicast datagrams. 0: system default.',
    }),
    socketTos: integer({
      property: 'aeron.socket.tos',
      min: -1,
      max: 255,
      default: -1,
      doc: 'Type of service (IPv4) or traffic class (IPv6) of sent datagrams. -1: system default. Needs the native transport.',
    }),
    senderWildcardPortRange: text({
      property: 'aeron.sender.wildcard.port.range',
      check: portRangeProblem,
      doc: `${RANGE_DOC} For publications with \`control\`.`,
    }),
    receiverWildcardPortRange: text({
      property: 'aeron.receiver.wildcard.port.range',
      check: portRangeProblem,
      doc: `${RANGE_DOC} For subscriptions.`,
    }),
    isUnicastConnected: boolean({
      property: 'aeron.driver.connect',
      default: true,
      doc: 'Whether unicast publications use connected sockets, which are faster and receive packets only from the receiver.',
    }),
    receiverIoVectorCapacity: integer({
      property: 'aeron.receiver.io.vector.capacity',
      isClamped: true,
      default: 16,
      min: 1,
      max: 16,
      doc: 'Maximum number of datagrams per receive call. While batches are full, a duty cycle reads up to the length of the receive buffer.',
    }),
    sendChannelEndpointSupplier: choice(['default', 'debug'], {
      property: 'aeron.SendChannelEndpoint.supplier',
      default: 'default',
      aliases: {
        'io.aeron.driver.DefaultSendChannelEndpointSupplier': 'default',
        'io.aeron.driver.ext.DebugSendChannelEndpointSupplier': 'debug',
      },
      doc: 'For tests, `debug` drops datagrams of publications by the `aeron.debug.send.*` settings.',
    }),
    receiveChannelEndpointSupplier: choice(['default', 'debug'], {
      property: 'aeron.ReceiveChannelEndpoint.supplier',
      default: 'default',
      aliases: {
        'io.aeron.driver.DefaultReceiveChannelEndpointSupplier': 'default',
        'io.aeron.driver.ext.DebugReceiveChannelEndpointSupplier': 'debug',
      },
      doc: 'For tests, `debug` drops datagrams of subscriptions by the `aeron.debug.receive.*` settings.',
    }),
    outgoingInterceptors: list({
      property: 'aeron.udp.channel.outgoing.interceptors',
      default: '',
      doc: 'Interceptors that drop outgoing datagrams for tests: `loss`, `fixed-loss`, `multi-gap-loss`.',
    }),
    incomingInterceptors: list({
      property: 'aeron.udp.channel.incoming.interceptors',
      default: '',
      doc: 'Interceptors that drop incoming datagrams for tests: `loss`, `fixed-loss`, `multi-gap-loss`.',
    }),
  },
  'Sockets',
);
