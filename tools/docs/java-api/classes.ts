// SPDX-License-Identifier: Apache-2.0
/** The public classes of Aeron, and those of Agrona that applications use. rows.ts explains the notation. */
import { type PackageMap, READ_COUNTERS } from './rows.ts';

export const PACKAGES: readonly PackageMap[] = [
  {
    title: 'Client packages',
    java: 'io.aeron',
    same: {
      client: `Aeron BufferClaim ChannelUri ConcurrentPublication Counter ErrorCode ExclusivePublication
        FragmentAssembler FragmentHandler Header Image Publication Subscription`,
      'client/low-level': `AvailableCounterHandler AvailableImageHandler BlockHandler BufferBuilder ChannelEndpointStatus
        ChannelUriStringBuilder ControlledFragmentAssembler ControlledFragmentHandler DirectBufferVector
        ImageControlledFragmentAssembler ImageFragmentAssembler PublicationErrorFrame
        PublicationErrorFrameHandler RawBlockHandler ReadableCounter ReservedValueSupplier
        UnavailableCounterHandler UnavailableImageHandler TermBlockScanner`,
      codecs: `ClientTimeoutFlyweight CorrelatedMessageFlyweight CounterMessageFlyweight CounterUpdateFlyweight
        DataHeaderFlyweight DestinationByIdMessageFlyweight DestinationMessageFlyweight ErrorFlyweight
        ErrorResponseFlyweight GetNextAvailableSessionIdMessageFlyweight HeaderFlyweight
        ImageBuffersReadyFlyweight ImageMessageFlyweight NakFlyweight NextAvailableSessionIdFlyweight
        OperationSucceededFlyweight PublicationBuffersReadyFlyweight PublicationErrorFrameFlyweight
        PublicationMessageFlyweight RejectImageFlyweight RemoveCounterFlyweight RemovePublicationFlyweight
        RemoveSubscriptionFlyweight ResponseSetupFlyweight RttMeasurementFlyweight SetupFlyweight
        StaticCounterFlyweight StaticCounterMessageFlyweight StatusMessageFlyweight
        SubscriptionMessageFlyweight SubscriptionReadyFlyweight TerminateDriverFlyweight`,
    },
    other: [
      ['Aeron.Context Aeron.Configuration', '{client:AeronOptions}'],
      ['CommonContext CncFileDescriptor', '{client:DriverDirectory}'],
      ['CommonContext.InferableBoolean', 'Pass the value of such a setting as a string.'],
      [
        'AeronCounters',
        '{client/low-level:DRIVER_COUNTERS}. [The counter reference](COUNTERS.md) lists the other type ids.',
      ],
      ['AeronVersion', 'Run any command with `--version`.'],
      ['CounterProvider', '{client:Aeron.addCounter}'],
      ['RethrowingErrorHandler', 'Rethrow the error in {client:AeronOptions.subscriberErrorHandler}.'],
      ['ControlledFragmentHandler.Action', '{client/low-level:ControlledAction}'],
      [
        'AeronException AeronEvent ControlProtocolException StorageSpaceException TimeoutException',
        '{client:AeronError}, whose [`code`](ERRORS.md) identifies the kind of error.',
      ],
      ['AeronException.Category', '{client/low-level:ErrorCategory}'],
      ['ChannelEndpointException', '{client:ChannelEndpointError}'],
      ['ClientTimeoutException', '{client:ClientTimeoutError}'],
      ['ConductorServiceTimeoutException', '{client:ConductorServiceTimeoutError}'],
      ['ConfigurationException', '{client:ConfigurationError}'],
      ['DriverTimeoutException', '{client:DriverTimeoutError}'],
      ['RegistrationException', '{client:RegistrationError}'],
      ['ConcurrentConcludeException', 'This error does not exist, because an options object can be reused.'],
      ['HeartbeatTimestamp', '{client/low-level:findHeartbeatCounterId}, {client/low-level:isHeartbeatActive}'],
      ['LocalSocketAddressStatus', '{client/low-level:findLocalSocketAddresses}'],
      ['ResponseClient', '{client:Aeron.addRequester}'],
      ['ResponseServer.ResponseHandler ResponseServer', '{client:Aeron.addResponder}'],
      ['DriverProxy', '{client:Aeron} sends commands to the media driver for you.'],
      ['ControlProtocolEvents', '{codecs:CommandId}, {codecs:EventId}'],
      ['RemoveMessageFlyweight', 'Use the flyweight of the specific command, such as {codecs:RemoveCounterFlyweight}.'],
      ['ResolutionEntryFlyweight', '{codecs:ResolutionEntryIpv4Flyweight}, {codecs:ResolutionEntryIpv6Flyweight}'],
      ['LogBuffers', '{client/low-level:mapLogBuffers}'],
      [
        'FrameDescriptor LogBufferDescriptor',
        '{client/low-level:FrameDescriptor} and {client/low-level:LogBufferDescriptor} have only the functions that read or compute values. To write a frame, use {codecs:DataHeaderFlyweight}.',
      ],
      [
        'TermReader TermScanner TermGapScanner TermGapScanner.GapHandler',
        'Create an instance with `new`. After a call, read the additional result from {client/low-level:TermReader.offset}, {client/low-level:TermScanner.padding} or {client/low-level:TermGapScanner.gapLength}.',
      ],
      [
        'HeaderWriter LogBufferUnblocker TermGapFiller TermRebuilder TermUnblocker.Status TermUnblocker',
        'These are internal, because only publications and the driver may write to a log buffer.',
      ],
      [
        `InternalApi Config.IsTimeValue Config.Type Config ConfigInfo ConfigProcessor DefaultType
        ExpectedCConfig ExpectedConfig GenerateConfigDocTask ValidateConfigExpectationsTask AeronCounter
        CounterInfo CounterProcessor ValidateCounterExpectationsTask ElementIO Processor Grep Version
        VersionProcessor Versioned`,
        "Only Aeron's own build uses these.",
      ],
    ],
  },
  {
    title: 'Security package',
    java: 'io.aeron.security',
    same: {
      'client/low-level': `Authenticator AuthorisationService CredentialsSupplier SessionProxy SimpleAuthenticator
        SimpleAuthorisationService`,
    },
    other: [
      ['AuthenticationException', '{client:AeronError} with the code `AUTHENTICATION_REJECTED`.'],
      [
        'AuthenticatorSupplier AuthorisationServiceSupplier',
        'Pass the authenticator or authorisation service itself, as in {archive:ArchiveOptions.authenticator}, or name its module in {archive:ArchiveOptions.authenticatorSupplier}.',
      ],
      ['DefaultAuthenticatorSupplier', '{client/low-level:ALLOW_ALL_AUTHENTICATOR}'],
      ['NullCredentialsSupplier', '{client/low-level:NULL_CREDENTIALS}'],
      [
        'SimpleAuthenticator.Builder SimpleAuthorisationService.Builder',
        'Pass an array of {client/low-level:SimplePrincipal} or {client/low-level:AuthorisationRule} to the constructor.',
      ],
    ],
  },
  {
    title: 'Driver packages',
    java: 'io.aeron.driver',
    same: {
      driver: `CongestionControl CongestionControlSupplier ControlMode CubicCongestionControl FixedLossGenerator
        FlowControl FlowControlSupplier LossGenerator MediaDriver MultiGapLossGenerator NameResolver
        NameResolverAgent RandomLossGenerator TerminationValidator UdpChannel`,
    },
    other: [
      ['MediaDriver.Context Configuration', '{driver:MediaDriverOptions}'],
      ['ThreadingMode', "Write a string: `threadingMode: 'SHARED'`."],
      ['MediaDriverVersion', 'Run `aeronmd --version`.'],
      [
        `AbstractMinMulticastFlowControl MaxMulticastFlowControl MinMulticastFlowControl
        PreferredMulticastFlowControl TaggedMulticastFlowControl UnicastFlowControl
        DefaultMulticastFlowControlSupplier DefaultUnicastFlowControlSupplier
        MaxMulticastFlowControlSupplier MinMulticastFlowControlSupplier
        PreferredMulticastFlowControlSupplier TaggedMulticastFlowControlSupplier`,
        'Select a flow control strategy with the [channel parameter](CHANNELS.md) `fc`, or write your own {driver:DriverSuppliers.flowControl}.',
      ],
      [
        `DefaultCongestionControlSupplier StaticWindowCongestionControl CubicCongestionControlConfiguration
        CubicCongestionControlSupplier`,
        'Select a congestion control algorithm with the channel parameter `cc`, or write your own {driver:DriverSuppliers.congestionControl}.',
      ],
      [
        'DefaultAllowTerminationValidator DefaultDenyTerminationValidator',
        'Pass the Java class name in {driver:MediaDriverOptions.terminationValidator}.',
      ],
      [
        'DefaultNameResolver',
        'The driver uses this resolver by default. To replace it, set {driver:DriverSuppliers.nameResolver}.',
      ],
      [
        `DebugChannelEndpointConfiguration DebugReceiveChannelEndpoint DebugReceiveChannelEndpointSupplier
        DebugSendChannelEndpoint DebugSendChannelEndpointSupplier DefaultReceiveChannelEndpointSupplier
        DefaultSendChannelEndpointSupplier ReceiveChannelEndpointSupplier SendChannelEndpointSupplier`,
        'You cannot supply your own channel endpoints. To simulate packet loss, use {driver:DriverSuppliers.sendEndpointLoss} and {driver:DriverSuppliers.receiveEndpointLoss}.',
      ],
      [
        'FeedbackDelayGenerator OptimalMulticastDelayGenerator StaticDelayGenerator',
        'Set the delay options, such as {driver:MediaDriverOptions.nakUnicastDelayNs}.',
      ],
      [
        'PortManager WildcardPortManager',
        'Set {driver:MediaDriverOptions.senderWildcardPortRange} and {driver:MediaDriverOptions.receiverWildcardPortRange}.',
      ],
      [
        'ActiveDriverException InvalidChannelException UnknownSubscriptionException',
        'The driver throws an {client:AeronError}. The client receives it as a {client:RegistrationError}.',
      ],
      [
        'LossReport.ReportEntry LossReport LossReportReader.EntryConsumer LossReportReader LossReportUtil',
        'Call {codecs:readLossReport}, or run `loss-stat`.',
      ],
      [
        'SystemCounterDescriptor SystemCounters',
        '{client/low-level:SystemCounterId}, {client/low-level:SYSTEM_COUNTERS}',
      ],
      [
        `ClientHeartbeatTimestamp DutyCycleStallTracker FlowControlReceivers MdcDestinations
        PerImageIndicator PublisherLimit PublisherPos ReceiveChannelStatus ReceiveLocalSocketAddress
        ReceiverHwm ReceiverNaksSent ReceiverPos SendChannelStatus SendLocalSocketAddress SenderBpe
        SenderLimit SenderNaksReceived SenderPos StatusUtil StreamCounter SubscriberPos DutyCycleTracker`,
        READ_COUNTERS,
      ],
      [
        `DataPacketDispatcher DriverConductor DriverConductorProxy DriverManagedResource IpcPublication
        LossDetector LossHandler NetworkPublication PublicationImage Receiver RetransmitHandler
        RetransmitSender Sender Subscribable SubscriptionLink FileStoreLogFactory LogFactory RawLog
        ControlTransportPoller DataTransportPoller ImageConnection NetworkUtil ReceiveChannelEndpoint
        ReceiveChannelEndpointThreadLocals ReceiveDestinationTransport SendChannelEndpoint
        UdpChannelTransport UdpNameResolutionTransport.UdpFrameHandler UdpNameResolutionTransport
        UdpTransportPoller`,
        'These are internal. Run a {driver:MediaDriver}, and monitor it with the [tools](TOOLS.md).',
      ],
    ],
  },
  {
    title: 'Archive packages',
    java: 'io.aeron.archive',
    same: {
      archive: 'Archive ArchivingMediaDriver ReplayParams ReplicationParams',
      'archive/low-level': `AeronArchive ArchiveProxy PersistentSubscription RecordingEventsAdapter RecordingEventsListener
        RecordingPos ReplayMerge`,
    },
    other: [
      ['Archive.Configuration Archive.Context', '{archive:ArchiveOptions}'],
      ['AeronArchive.Configuration AeronArchive.Context', '{archive:ArchiveClientOptions}'],
      ['AeronArchive.AsyncConnect.State AeronArchive.AsyncConnect', '{archive/low-level:AsyncConnect}'],
      ['AeronArchive.State', '{archive/low-level:AeronArchive.state} is a string.'],
      ['ArchiveThreadingMode', "Write a string: `threadingMode: 'SHARED'`."],
      ['ArchiveVersion AeronArchiveVersion', 'Run `aeron-archive --version`.'],
      ['ArchiveEvent ArchiveException', '{archive:ArchiveError}'],
      [
        'ControlEventListener ControlResponseAdapter ControlResponseListener',
        '{archive/low-level:ControlStream} takes a handler for each kind of message.',
      ],
      [
        'ControlResponsePoller RecordingDescriptorPoller RecordingSubscriptionDescriptorPoller',
        'Call {archive/low-level:ArchiveSession.poll} until {archive/low-level:ArchiveRequest.isDone}.',
      ],
      [
        'RecordingDescriptorConsumer RecordingSubscriptionDescriptorConsumer RecordingSummary',
        'Listings return arrays of {archive:RecordingDescriptor} or {archive:RecordingSubscriptionDescriptor}.',
      ],
      [
        'RecordingSignalAdapter RecordingSignalConsumer RecordingSignalPoller',
        'Listen to {archive/low-level:AeronArchiveEvents.recordingSignal}, or set {archive/low-level:ArchiveSession.listener}.',
      ],
      ['RecordingEventsPoller', '{archive/low-level:RecordingEventsAdapter}'],
      ['PersistentSubscription.Context', '{archive/low-level:PersistentSubscriptionOptions}'],
      [
        'PersistentSubscriptionException.Reason PersistentSubscriptionException',
        '{archive:FollowError}, {archive:FollowFailure}',
      ],
      ['PersistentSubscriptionListener', '{archive:FollowListener}'],
      [
        'Checksum Checksums',
        'A {archive:Checksum} is a function. Pass it in {archive:ArchiveOptions.checksum}, or name an algorithm or a module in {archive:ArchiveOptions.recordChecksum}.',
      ],
      [
        `ArchiveTool.ActionConfirmation ArchiveTool.VerifyOption ArchiveTool CatalogTool CatalogView
        ArchiveMarkFile`,
        'Run `archive-tool`, or call functions such as {archive/tool:describe} and {archive/tool:verify}.',
      ],
      ['ArchiveCounters ControlSessionCounter', READ_COUNTERS],
    ],
  },
  {
    title: 'Cluster packages',
    java: 'io.aeron.cluster',
    same: {
      cluster: `AppVersionValidator ClientSession Cluster ClusterBackup ClusterMember ClusterMembership ClusterTool
        ClusteredService ClusteredServiceContainer ConsensusModule ConsensusModuleControl
        ConsensusModuleExtension`,
      'cluster/low-level': 'AeronCluster EgressListener',
    },
    other: [
      ['AeronCluster.Configuration AeronCluster.Context', '{cluster:ClusterClientOptions}'],
      ['AeronCluster.AsyncConnect.State AeronCluster.AsyncConnect', '{cluster/low-level:AsyncConnect}'],
      ['ControlledEgressAdapter EgressAdapter EgressPoller', '{cluster/low-level:AeronCluster.pollEgress}'],
      [
        'ControlledEgressListener',
        '{cluster/low-level:EgressListener.onMessage} may return a {client/low-level:ControlledAction} to {cluster/low-level:AeronCluster.controlledPollEgress}.',
      ],
      [
        'ControlledEgressListenerExtension EgressListenerExtension',
        '{cluster/low-level:EgressListener.onForeignMessage}',
      ],
      ['IngressSessionDecorator', "{cluster/low-level:AeronCluster.offer} adds the session's header."],
      ['ClusterEvent ClusterException', '{client:AeronError}'],
      ['ClusterTerminationException', '{client/low-level:AgentTerminationError}'],
      [
        'ClusterBackupVersion ConsensusModuleVersion AeronClusterVersion ClusteredServiceContainerVersion',
        'Run `aeron-cluster --version`.',
      ],
      ['Cluster.Role', '{cluster:ClusterRole} is a string.'],
      ['MillisecondClusterClock NanosecondClusterClock', 'Set {cluster:ConsensusModuleOptions.timeUnit}.'],
      [
        'ClusterClock',
        'Pass a {cluster:ClusterClock} in {cluster:ConsensusModuleOptions.clusterClock}, or name its module in {cluster:ConsensusModuleOptions.clusterClockSupplier}. Timeouts do not use this clock.',
      ],
      ['ClusteredServiceContainer.Configuration ClusteredServiceContainer.Context', '{cluster:ContainerOptions}'],
      ['ConsensusModule.Configuration ConsensusModule.Context', '{cluster:ConsensusModuleOptions}'],
      [
        `ClusterBackup.Configuration.ReplayStart ClusterBackup.Configuration ClusterBackup.Context
        ClusterBackup.SourceType`,
        '{cluster:ClusterBackupOptions}',
      ],
      ['ClusterBackup.State', '{cluster:ClusterBackupState}'],
      [
        'ClusterBackupEventsListener',
        '{cluster:ClusterBackupEvents}. A change to the state BACKUP_QUERY replaces `onBackupQuery`. The member list is passed as a string, and progress events have no counter id.',
      ],
      [
        'ClusterBackupAgent ClusterBackupMediaDriver',
        'Launch an {archive:ArchivingMediaDriver} and a {cluster:ClusterBackup}.',
      ],
      [
        'ClusteredArchive ClusteredMediaDriver',
        'Run `aeron-cluster`, or launch an {archive:ArchivingMediaDriver} and a {cluster:ConsensusModule}.',
      ],
      [
        'AllowBackupAndStandbyAuthorisationService',
        'A member uses this authorisation service by default. To replace it, set {cluster:ConsensusModuleOptions.authorisationService}.',
      ],
      ['ClusterClientSession ConsensusControlState', 'An extension gets a {cluster:ConsensusModuleControl}.'],
      ['ConsensusModuleProxy', 'A service calls the methods of its {cluster:Cluster} object instead.'],
      ['SnapshotTaker', 'Return the snapshot messages from {cluster:ClusteredService.onTakeSnapshot}.'],
      [
        `PriorityHeapTimerServiceSupplier TimerService.TimerHandler TimerService.TimerSnapshotTaker
        TimerService TimerServiceSupplier WheelTimerServiceSupplier`,
        'Call {cluster:Cluster.scheduleTimer}. The timer implementation is always a priority heap.',
      ],
      [
        'RecordingLog.Entry RecordingLog.Log RecordingLog.RecoveryPlan RecordingLog.Snapshot RecordingLog',
        '{cluster:ClusterTool.recordingLog}, or `cluster-tool recovery-plan`.',
      ],
      [
        `ClusterControl.ToggleState ClusterControl NodeControl.ToggleState NodeControl
        ClusterToolCommand.Action ClusterToolCommand ClusterToolOperator ClusterNodeControlProperties
        ClusterMarkFile`,
        'Pass a [command](CLUSTER-TOOL.md) to {cluster:ClusterTool.run}.',
      ],
      [
        'NodeStateFile.CandidateTerm NodeStateFile',
        'This file is internal. {cluster:ClusterTool.members} returns the state of the members.',
      ],
      [
        'ConsensusModuleSnapshotPendingServiceMessagesPatch',
        'If your Java snapshots need this patch, apply it with Java Aeron before you migrate the snapshots.',
      ],
      ['ClusterCounters ConsensusModule.State ElectionState RecoveryState SnapshotDurationTracker', READ_COUNTERS],
    ],
  },
  {
    title: 'Agent package',
    java: 'io.aeron.agent',
    same: {},
    other: [
      ['EventLogAgent', '{agent:installEventLog}'],
      ['DynamicLoggingAgent', 'Run [`aeron-agent`](../guides/operating/event-logging.md).'],
      ['EventLogReaderAgent LogUtil', '{agent:EventWriter}, {agent:LineFormat}'],
      ['CollectingEventLogReaderAgentMBean CollectingEventLogReaderAgent', '{agent:CollectingWriter}'],
      ['DriverComponentLogger DriverEventCode DriverEventLogger', '{agent:driverEvents}'],
      ['ArchiveComponentLogger ArchiveEventCode ArchiveEventLogger', '{agent:archiveEvents}'],
      ['ClusterEventCode ClusterEventLogger ClusterComponentLogger', '{agent:clusterEvents}'],
      ['ComponentLogger EventCode', 'Define your own events with {agent:eventTable}.'],
    ],
  },
  {
    title: 'Agrona',
    java: 'org.agrona',
    same: {
      client: 'AtomicBuffer ErrorHandler',
      'client/low-level': `Agent AgentRunner BackoffIdleStrategy BusySpinIdleStrategy ControllableIdleStrategy CountersReader
        IdleStrategy NoOpIdleStrategy SleepingIdleStrategy SleepingMillisIdleStrategy YieldingIdleStrategy`,
    },
    other: [
      [
        'UnsafeBuffer DirectBuffer MutableDirectBuffer BufferUtil',
        '{client:AtomicBuffer}, {client:AtomicBuffer.allocate}',
      ],
      [
        'ExpandableArrayBuffer ExpandableDirectByteBuffer',
        'Append to a {client/low-level:BufferBuilder}, or allocate one buffer that fits the largest message. An `AtomicBuffer` never grows.',
      ],
      ['AgentInvoker', 'Call {client/low-level:Agent.doWork} from your own loop.'],
      [
        'CompositeAgent DynamicCompositeAgent',
        'Give each agent an {client/low-level:AgentRunner}. All runners share the event loop.',
      ],
      ['AgentTerminationException', '{client/low-level:AgentTerminationError}'],
      ['AtomicCounter CountersManager', '{client:Aeron.addCounter} returns a {client:Counter}.'],
      ['CountedErrorHandler', 'Call {client:Counter.increment} in your error handler.'],
      ['DistinctErrorLog ErrorLogReader', "{client:DriverDirectory.errorLog} reads the driver's error log."],
      [
        `RingBuffer OneToOneRingBuffer ManyToOneRingBuffer BroadcastTransmitter BroadcastReceiver
        CopyBroadcastReceiver OneToOneConcurrentArrayQueue ManyToOneConcurrentArrayQueue`,
        'Use an `aeron:ipc` stream between threads and processes.',
      ],
      [
        'EpochClock SystemEpochClock CachedEpochClock NanoClock SystemNanoClock',
        'Use `Date.now()` and `process.hrtime.bigint()`. A clustered service reads {cluster:Cluster.time}.',
      ],
      ['DeadlineTimerWheel', 'Use `setTimeout`. A clustered service calls {cluster:Cluster.scheduleTimer}.'],
      ['ShutdownSignalBarrier', "Use {client:Aeron.run}, or `process.on('SIGINT', …)`."],
      ['CloseHelper', 'Write `await using`.'],
      ['SystemUtil', '{core:parseSize}, {core:parseDurationNs}'],
      ['IoUtil', 'Use `node:fs`.'],
      ['BitUtil SemanticVersion MutableBoolean MutableInteger MutableLong', 'Use plain variables and arithmetic.'],
      [
        `Int2ObjectHashMap Long2ObjectHashMap Long2LongHashMap Object2ObjectHashMap IntHashSet LongHashSet
        IntArrayList LongArrayList`,
        'Use `Map`, `Set` and arrays.',
      ],
    ],
  },
  {
    title: 'SBE',
    java: 'org.agrona.sbe',
    same: {},
    other: [
      [
        `Flyweight MessageDecoderFlyweight MessageEncoderFlyweight MessageFlyweight EncoderFlyweight
        DecoderFlyweight`,
        '{codecs/sbe:SbeFlyweight}. One generated `NewOrderFlyweight` replaces `NewOrderEncoder`, `NewOrderDecoder`, `MessageHeaderEncoder` and `MessageHeaderDecoder`. {codecs/sbe:SbeRouter} replaces the switch on `templateId`.',
      ],
      [
        'CompositeDecoderFlyweight CompositeEncoderFlyweight',
        'A composite is a property of its message. [`aeron-sbe`](../guides/aeron/sbe.md) replaces `SbeTool`.',
      ],
    ],
  },
];
