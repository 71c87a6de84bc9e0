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
  size,
  text,
} from '@aeron/core/internal';

const ALWAYS_HEAP = 'timers are always kept in a heap';

export const sessionSettings = settingsTable(
  {
    maxConcurrentSessions: integer({
      property: 'aeron.cluster.max.sessions',
      isBasic: true,
      default: 1200,
      min: 1,
      doc: "Most clients at a time. Java Aeron's default is 10.",
    }),
    peerMaxSessions: integer({
      property: 'aeron.cluster.peer.max.sessions',
      min: 1,
      doc: 'Most clients with the same key, or without keys from the same address. Default: nine tenths of all, but at most 90; all for 127.0.0.1 and ::1.',
    }),
    peerMaxAssemblyBytes: size({
      property: 'aeron.cluster.peer.max.assembly.bytes',
      default: '32m',
      doc: 'Memory for the long messages of these clients while they arrive. Beyond it they are assembled one after the other.',
    }),
    admissionAheadNs: duration({
      property: 'aeron.cluster.admission.ahead',
      default: '100ms',
      min: '1ms',
      doc: 'How much work the leader admits ahead of its services, besides what is on its way to them. The rest waits at its callers. A light call waits about this long during an overload.',
    }),
    sessionTimeoutNs: duration({
      property: 'aeron.cluster.session.timeout',
      isBasic: true,
      debugFactor: 1,
      default: '10s',
      min: '1ms',
      doc: 'How long a client may be silent before its session is closed.',
    }),
    sessionBlockedTimeoutNs: duration({
      property: 'aeron.cluster.session.blocked.timeout',
      default: '5m',
      doc: 'How long a ClusterClient may be silent while its media driver is still heard, as when its event loop is blocked. It does not apply with a session timeout below 10 s.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the session timeout and the service stall timeout'),
    ingressFragmentLimit: integer({
      property: 'aeron.cluster.ingress.fragment.limit',
      default: 250,
      min: 1,
      doc: "Most fragments of clients in a duty cycle. Those of one message count as two, and a run of short messages as one. Java Aeron's default is 50.",
    }),
    logFragmentLimit: integer({
      property: 'aeron.cluster.log.fragment.limit',
      default: 1000,
      min: 1,
      doc: "Most fragments of the log in a duty cycle. Those of one entry count as two, and a run of short entries as one. Java Aeron's default is 50.",
    }),
    authenticatorSupplier: text({
      property: 'aeron.cluster.authenticator.supplier',
      default: 'io.aeron.security.DefaultAuthenticatorSupplier',
      doc:
        'Who decides which clients may connect: a module, as URL or package name, whose export `createAuthenticator` returns an ' +
        'Authenticator. The default accepts all clients.',
    }),
    authorisationServiceSupplier: text({
      property: 'aeron.cluster.authorisation.service.supplier',
      default: 'ALLOW_BACKUP_AND_STANDBY',
      doc:
        'Who decides what clients may do besides sending messages: ALLOW_BACKUP_AND_STANDBY, which refuses snapshots and changes of the members, ' +
        'ALLOW_ALL, DENY_ALL, or a module, as URL or package name, whose export `createAuthorisationService` returns an AuthorisationService.',
    }),
    timeUnit: choice(['MILLIS', 'MICROS', 'NANOS'], {
      property: 'aeron.cluster.clock',
      aliases: {
        'io.aeron.cluster.MillisecondClusterClock': 'MILLIS',
        'io.aeron.cluster.NanosecondClusterClock': 'NANOS',
      },
      default: 'MILLIS',
      doc: 'Unit of timestamps and timer deadlines, the same on all members. In nanoseconds, the clock advances in steps of 256, and `cluster.timeExact` has all digits of the time of a Java leader.',
    }),
    clusterClockSupplier: text({
      property: 'aeron.cluster.clock.supplier',
      doc: 'A module whose export `createClusterClock` returns a ClusterClock. The clock of the leader then gives cluster time alone. Unset: the wall clocks of a quorum.',
    }),
    timerServiceSupplier: ignored(
      choice(['wheel', 'heap'], {
        property: 'aeron.cluster.timer.service.supplier',
        aliases: {
          'io.aeron.cluster.WheelTimerServiceSupplier': 'wheel',
          'io.aeron.cluster.PriorityHeapTimerServiceSupplier': 'heap',
        },
        doc: 'How Java Aeron keeps timers.',
      }),
      ALWAYS_HEAP,
      'wheel',
    ),
    wheelTickResolutionNs: ignored(
      duration({
        property: 'aeron.cluster.wheel.tick.resolution',
        min: '1ms',
        doc: "Resolution of Java Aeron's timer wheel.",
      }),
      ALWAYS_HEAP,
      '8ms',
    ),
    ticksPerWheel: ignored(
      integer({
        property: 'aeron.cluster.ticks.per.wheel',
        min: 2,
        check: (ticks) => ((ticks & (ticks - 1)) === 0 ? undefined : 'must be a power of two'),
        doc: "Ticks of a turn of Java Aeron's timer wheel.",
      }),
      ALWAYS_HEAP,
      '128',
    ),
    idleStrategy: idleStrategySetting('aeron.cluster.idle.strategy', 'wake', 'the consensus module'),
    idleStrategyInitArgs: idleStrategyArgsSetting('aeron.cluster.idle.strategy'),
    cycleThresholdNs: duration({
      property: 'aeron.cluster.cycle.threshold',
      default: '100ms',
      doc: 'Longer duty cycles are counted.',
    }),
    totalSnapshotDurationThresholdNs: duration({
      property: 'aeron.cluster.total.snapshot.threshold',
      default: '1s',
      doc: 'Snapshots of module and services that take longer together are counted.',
    }),
  },
  'Clients and timers',
);
