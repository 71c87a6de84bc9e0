// SPDX-License-Identifier: Apache-2.0
/** Settings for flow control and congestion control. Aeron's Java class and C symbol names are accepted as aliases. */
import {
  boolean,
  choice,
  duration,
  INT32_MAX,
  ignored,
  int64,
  integer,
  settingsTable,
  text,
} from '@aeron/core/internal';
import { groupTagProblem } from './checks.ts';

const JAVA_PACKAGE = 'io.aeron.driver';
const REASON_ONE_STRATEGY = 'there is only one strategy for unicast';
const RETRANSMIT_LENGTH_DOC = 'Maximum length of one retransmit, in receiver windows,';

export const strategySettings = settingsTable(
  {
    unicastFlowControlSupplier: ignored(
      choice(['default', 'unicast'], {
        property: 'aeron.unicast.FlowControl.supplier',
        aliases: {
          unicast_max: 'unicast',
          [`${JAVA_PACKAGE}.DefaultUnicastFlowControlSupplier`]: 'default',
          aeron_unicast_flow_control_strategy_supplier: 'unicast',
        },
        doc: 'Flow control for unicast streams. An application can pass a custom strategy in the option `suppliers`.',
      }),
      REASON_ONE_STRATEGY,
      'default',
    ),
    multicastFlowControlSupplier: choice(['default', 'max', 'min', 'tagged'], {
      property: 'aeron.multicast.FlowControl.supplier',
      default: 'default',
      aliases: {
        multicast_max: 'max',
        multicast_min: 'min',
        multicast_tagged: 'tagged',
        [`${JAVA_PACKAGE}.DefaultMulticastFlowControlSupplier`]: 'default',
        [`${JAVA_PACKAGE}.MaxMulticastFlowControlSupplier`]: 'max',
        [`${JAVA_PACKAGE}.MinMulticastFlowControlSupplier`]: 'min',
        [`${JAVA_PACKAGE}.TaggedMulticastFlowControlSupplier`]: 'tagged',
        [`${JAVA_PACKAGE}.PreferredMulticastFlowControlSupplier`]: 'tagged',
        aeron_max_multicast_flow_control_strategy_supplier: 'max',
        aeron_min_flow_control_strategy_supplier: 'min',
        aeron_tagged_flow_control_strategy_supplier: 'tagged',
      },
      doc: 'Flow control for multicast and multi-destination streams whose channel has no `fc` parameter. `default` uses `multicastFlowControlStrategy`.',
    }),
    unicastFlowControlStrategy: ignored(
      choice(['unicast'], {
        property: 'aeron.unicast.flow.control.strategy',
        aliases: { [`${JAVA_PACKAGE}.UnicastFlowControl`]: 'unicast' },
        doc: 'Strategy of the default supplier for unicast flow control.',
      }),
      REASON_ONE_STRATEGY,
      'unicast',
    ),
    multicastFlowControlStrategy: choice(['max', 'min', 'tagged'], {
      property: 'aeron.multicast.flow.control.strategy',
      uriParameter: 'fc',
      default: 'min',
      aliases: {
        [`${JAVA_PACKAGE}.MaxMulticastFlowControl`]: 'max',
        [`${JAVA_PACKAGE}.MinMulticastFlowControl`]: 'min',
        [`${JAVA_PACKAGE}.TaggedMulticastFlowControl`]: 'tagged',
        [`${JAVA_PACKAGE}.PreferredMulticastFlowControl`]: 'tagged',
      },
      doc: 'Which receiver sets the pace of a multicast or multi-destination sender: the fastest (`max`), the slowest (`min`), or the slowest one with the group tag (`tagged`).',
    }),
    flowControlGroupTag: int64({
      property: 'aeron.flow.control.group.tag',
      doc: 'With `tagged` flow control, the sender waits only for receivers that have this group tag. It defaults to the value of `preferredMulticastFlowControlAsf`, whose own default is -1.',
    }),
    preferredMulticastFlowControlAsf: text({
      property: 'aeron.PreferredMulticastFlowControl.asf',
      default: 'FFFFFFFFFFFFFFFF',
      check: groupTagProblem,
      doc: 'Legacy way to set `flowControlGroupTag`. It has 16 hexadecimal digits, least significant byte first.',
    }),
    flowControlGroupMinSize: integer({
      property: 'aeron.flow.control.group.min.size',
      isClamped: true,
      default: 0,
      min: 0,
      max: INT32_MAX,
      doc: 'Minimum number of receivers before a publication with `min` or `tagged` flow control counts as connected.',
    }),
    flowControlReceiverTimeoutNs: duration({
      property: 'aeron.flow.control.receiver.timeout',
      isClamped: true,
      default: '5s',
      min: '1ns',
      doc: 'Time without status messages after which `min` and `tagged` flow control ignore a receiver.',
    }),
    unicastFlowControlRetransmitReceiverWindowMultiple: integer({
      property: 'aeron.unicast.flow.control.rrwm',
      default: 16,
      min: 1,
      max: INT32_MAX,
      doc: `${RETRANSMIT_LENGTH_DOC} for streams with one receiver.`,
    }),
    multicastFlowControlRetransmitReceiverWindowMultiple: integer({
      property: 'aeron.multicast.flow.control.rrwm',
      default: 4,
      min: 1,
      max: INT32_MAX,
      doc: `${RETRANSMIT_LENGTH_DOC} for multicast and multi-destination streams.`,
    }),
    congestionControlSupplier: choice(['default', 'static', 'cubic'], {
      property: 'aeron.CongestionControl.supplier',
      uriParameter: 'cc',
      default: 'default',
      aliases: {
        [`${JAVA_PACKAGE}.DefaultCongestionControlSupplier`]: 'default',
        [`${JAVA_PACKAGE}.ext.CubicCongestionControlSupplier`]: 'cubic',
        aeron_congestion_control_default_strategy_supplier: 'default',
        aeron_static_window_congestion_control_strategy_supplier: 'static',
        aeron_cubic_congestion_control_strategy_supplier: 'cubic',
      },
      doc: 'Congestion control algorithm with which receivers size their window. `default` follows the `cc` parameter of the channel. If the channel has none, the window adapts to the traffic, unless you set its length.',
    }),
    cubicMeasureRtt: boolean({
      property: 'aeron.CubicCongestionControl.measureRtt',
      default: false,
      doc: 'Whether `cubic` congestion control measures the round-trip time.',
    }),
    cubicInitialRttNs: duration({
      property: 'aeron.CubicCongestionControl.initialRtt',
      default: '100us',
      min: '1ns',
      doc: 'Round-trip time that `cubic` congestion control assumes initially.',
    }),
    cubicTcpMode: boolean({
      property: 'aeron.CubicCongestionControl.tcpMode',
      default: false,
      doc: 'Whether `cubic` congestion control grows its window at least as fast as TCP would.',
    }),
  },
  'Flow control and congestion control',
);
