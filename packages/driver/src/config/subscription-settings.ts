// SPDX-License-Identifier: Apache-2.0
/** Settings for subscriptions and images. */
import { boolean, choice, duration, INT32_MAX, int64, integer, settingsTable, size, text } from '@aeron/core/internal';
import { groupTagProblem } from './checks.ts';

export const subscriptionSettings = settingsTable(
  {
    initialWindowLength: size({
      property: 'aeron.rcv.initial.window.length',
      isClamped: true,
      isBasic: true,
      uriParameter: 'rcv-wnd',
      default: '128k',
      max: String(INT32_MAX),
      doc: 'Bytes by which a sender can be ahead of the receiver. By default, the window starts at this length and adapts to the traffic. If you set it, the window is fixed. The driver uses at most half the term length. The value must be at least the MTU and fit into the socket receive buffer.',
    }),
    statusMessageTimeoutNs: duration({
      property: 'aeron.rcv.status.message.timeout',
      isClamped: true,
      default: '200ms',
      min: '1us',
      doc: 'Maximum interval between status messages.',
    }),
    imageLivenessTimeoutNs: duration({
      property: 'aeron.image.liveness.timeout',
      default: '10s',
      doc: 'Time without packets from a publisher after which its image (the stream as received) closes. An image that a subscriber rejects also stays unavailable for this long.',
    }),
    reliableStream: boolean({
      property: 'aeron.reliable.stream',
      uriParameter: 'reliable',
      default: true,
      doc: 'Whether the receiver requests lost data again. If false, subscribers skip it.',
    }),
    tetherSubscriptions: boolean({
      property: 'aeron.tether.subscriptions',
      uriParameter: 'tether',
      default: true,
      doc: 'Whether a slow subscriber back pressures the stream. If false, the subscriber is disconnected from the image after a timeout.',
    }),
    rejoinStream: boolean({
      property: 'aeron.rejoin.stream',
      uriParameter: 'rejoin',
      default: true,
      doc: 'Whether a subscription rejoins a stream after a disconnection.',
    }),
    receiverGroupConsideration: choice(['infer', 'true', 'false'], {
      property: 'aeron.receiver.group.consideration',
      uriParameter: 'group',
      default: 'infer',
      aliases: { INFER: 'infer', FORCE_TRUE: 'true', FORCE_FALSE: 'false' },
      doc: 'Whether a receiver belongs to a group that tends to lose the same packets. This affects the NAK delay. With `infer`, multicast and multi-destination channels are groups.',
    }),
    receiverGroupTag: int64({
      property: 'aeron.receiver.group.tag',
      uriParameter: 'gtag',
      doc: 'Group tag that the receiver sends for `tagged` flow control. Default: none.',
    }),
    applicationSpecificFeedback: text({
      property: 'aeron.flow.control.sm.applicationSpecificFeedback',
      check: groupTagProblem,
      doc: 'Legacy way to set `receiverGroupTag`. It has 16 hexadecimal digits, least significant byte first. Used if `receiverGroupTag` is not set.',
    }),
    streamSessionLimit: integer({
      property: 'aeron.driver.stream.session.limit',
      isClamped: true,
      default: INT32_MAX,
      min: 1,
      max: INT32_MAX,
      doc: 'Maximum number of publishers (images) from which the driver receives on one stream id of a channel.',
    }),
    nakUnicastDelayNs: duration({
      property: 'aeron.nak.unicast.delay',
      isClamped: true,
      min: '1us',
      uriParameter: 'nak-delay',
      default: '1us',
      doc: 'Delay before a unicast receiver requests lost data.',
    }),
    nakUnicastRetryDelayRatio: integer({
      property: 'aeron.nak.unicast.retry.delay.ratio',
      isClamped: true,
      default: 100,
      min: 1,
      doc: 'Time after which a unicast receiver resends a NAK, as a multiple of `nakUnicastDelayNs`.',
    }),
    nakUnicastAllGaps: boolean({
      property: 'aeron.driver.nak.unicast.all.gaps',
      default: true,
      doc: 'Whether a unicast receiver requests all gaps at once, instead of one at a time like Java Aeron.',
    }),
    nakMulticastGroupSize: integer({
      property: 'aeron.nak.multicast.group.size',
      isClamped: true,
      default: 10,
      min: 1,
      max: INT32_MAX,
      doc: 'Expected number of receivers of a multicast or multi-destination stream. This affects the NAK delay.',
    }),
    nakMulticastMaxBackoffNs: duration({
      property: 'aeron.nak.multicast.max.backoff',
      isClamped: true,
      min: '1us',
      default: '10ms',
      doc: 'Maximum delay before a receiver in a group requests lost data.',
    }),
    untetheredWindowLimitTimeoutNs: duration({
      property: 'aeron.untethered.window.limit.timeout',
      uriParameter: 'untethered-window-limit-timeout',
      default: '5s',
      doc: 'How long a slow untethered subscriber (`tether=false`) can block the stream before it is disconnected.',
    }),
    untetheredLingerTimeoutNs: duration({
      property: 'aeron.untethered.linger.timeout',
      uriParameter: 'untethered-linger-timeout',
      doc: 'How long an untethered subscriber (`tether=false`) still blocks the stream after it is notified of its disconnection. Default: the value of `aeron.untethered.window.limit.timeout`.',
    }),
    untetheredRestingTimeoutNs: duration({
      property: 'aeron.untethered.resting.timeout',
      uriParameter: 'untethered-resting-timeout',
      default: '10s',
      doc: 'Time after which a disconnected untethered subscriber rejoins the stream.',
    }),
  },
  'Subscriptions and images',
);
