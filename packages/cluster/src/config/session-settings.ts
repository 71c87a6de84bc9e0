// SPDX-License-Identifier: Apache-2.0
/** Member settings: client sessions, timers, and the duty cycle. */
import {
  choice,
  debugTimeoutSetting,
  duration,
  idleStrategyArgsSetting,
  idleStrategySetting,
  ignored,
  integer,
  settingsTable,
  text,
  trustNetworkSetting,
} from '@aeron/core/internal';

const NO_TIMER_WHEEL_REASON = 'timers are always stored in a priority heap';

export const sessionSettings = settingsTable(
  {
    maxConcurrentSessions: integer({
      property: 'aeron.cluster.max.sessions',
      isBasic: true,
      default: 1200,
      min: 1,
      doc: 'Maximum number of concurrent client sessions.',
    }),
    peerMaxSessions: integer({
      property: 'aeron.cluster.peer.max.sessions',
      min: 1,
      doc: 'Maximum number of sessions per client key, or per IP address if the cluster does not use keys. The default is 90 sessions or 90% of maxConcurrentSessions, whichever is lower. For 127.0.0.1 and ::1, the default is maxConcurrentSessions.',
    }),
    sessionTimeoutNs: duration({
      property: 'aeron.cluster.session.timeout',
      isBasic: true,
      debugFactor: 1,
      default: '10s',
      min: '1ms',
      doc: 'Time without a message from a client after which its session is closed.',
    }),
    sessionBlockedTimeoutNs: duration({
      property: 'aeron.cluster.session.blocked.timeout',
      default: '5m',
      doc: 'How long the cluster keeps the session of a ClusterClient that sends nothing while its media driver is still reachable, such as when its event loop is blocked. This setting is ignored if aeron.cluster.session.timeout is below 10 s.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the session timeout and the service stall timeout'),
    ingressFragmentLimit: integer({
      property: 'aeron.cluster.ingress.fragment.limit',
      default: 250,
      min: 1,
      doc: "Maximum number of client message fragments that the leader reads in one duty cycle. A fragmented message counts as two fragments, and a batch of small messages as one. Java Aeron's default is 50.",
    }),
    logFragmentLimit: integer({
      property: 'aeron.cluster.log.fragment.limit',
      default: 1000,
      min: 1,
      doc: "Maximum number of log fragments that a member reads in one duty cycle. A fragmented entry counts as two fragments, and a batch of small entries as one. Java Aeron's default is 50.",
    }),
    trustNetwork: trustNetworkSetting,
    authenticatorSupplier: text({
      property: 'aeron.cluster.authenticator.supplier',
      default: 'io.aeron.security.DefaultAuthenticatorSupplier',
      doc:
        'Authenticates clients. It names a module (URL or package) whose export `createAuthenticator` returns an ' +
        'Authenticator. The default accepts all.',
    }),
    authorisationServiceSupplier: text({
      property: 'aeron.cluster.authorisation.service.supplier',
      default: 'ALLOW_BACKUP_AND_STANDBY',
      doc:
        'Decides which administrative requests clients may make. ALLOW_BACKUP_AND_STANDBY rejects snapshot requests and membership changes. The other values are ' +
        'ALLOW_ALL, DENY_ALL, or the URL or package name of a module whose export `createAuthorisationService` returns an AuthorisationService.',
    }),
    timeUnit: choice(['MILLIS', 'MICROS', 'NANOS'], {
      property: 'aeron.cluster.clock',
      aliases: {
        'io.aeron.cluster.MillisecondClusterClock': 'MILLIS',
        'io.aeron.cluster.NanosecondClusterClock': 'NANOS',
      },
      default: 'MILLIS',
      doc: "Unit of timestamps and timer deadlines. It must be the same on all members. With NANOS, the clock advances in steps of 256 ns, and `cluster.timeExact` keeps the full precision of a Java leader's timestamps.",
    }),
    clusterClockSupplier: text({
      property: 'aeron.cluster.clock.supplier',
      doc: "Sets a custom clock for the cluster. The value is a module whose export `createClusterClock` returns a ClusterClock. With a custom clock, the leader's clock alone determines cluster time. Unset: cluster time is derived from the wall clocks of a quorum.",
    }),
    timerServiceSupplier: ignored(
      choice(['wheel', 'heap'], {
        property: 'aeron.cluster.timer.service.supplier',
        aliases: {
          'io.aeron.cluster.WheelTimerServiceSupplier': 'wheel',
          'io.aeron.cluster.PriorityHeapTimerServiceSupplier': 'heap',
        },
        doc: 'Timer service implementation in Java Aeron.',
      }),
      NO_TIMER_WHEEL_REASON,
      'wheel',
    ),
    wheelTickResolutionNs: ignored(
      duration({
        property: 'aeron.cluster.wheel.tick.resolution',
        min: '1ms',
        doc: "Resolution of Java Aeron's timer wheel.",
      }),
      NO_TIMER_WHEEL_REASON,
      '8ms',
    ),
    ticksPerWheel: ignored(
      integer({
        property: 'aeron.cluster.ticks.per.wheel',
        min: 2,
        check: (ticks) => ((ticks & (ticks - 1)) === 0 ? undefined : 'must be a power of two'),
        doc: "Number of ticks per rotation of Java Aeron's timer wheel.",
      }),
      NO_TIMER_WHEEL_REASON,
      '128',
    ),
    idleStrategy: idleStrategySetting('aeron.cluster.idle.strategy', 'wake', 'the consensus module'),
    idleStrategyInitArgs: idleStrategyArgsSetting('aeron.cluster.idle.strategy'),
    cycleThresholdNs: duration({
      property: 'aeron.cluster.cycle.threshold',
      default: '100ms',
      doc: 'A longer duty cycle of the consensus module counts as slow.',
    }),
    totalSnapshotDurationThresholdNs: duration({
      property: 'aeron.cluster.total.snapshot.threshold',
      default: '1s',
      doc: 'A longer snapshot of the module and all services counts as slow.',
    }),
  },
  'Clients and timers',
);
