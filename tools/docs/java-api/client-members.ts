// SPDX-License-Identifier: Apache-2.0
/** The members of the classes of Aeron's client and of Agrona. rows.ts explains the notation. */
import { type ClassMap, LEAVE_OUT } from './rows.ts';

export const CLIENT_CLASSES: readonly ClassMap[] = [
  {
    java: 'io.aeron.Aeron',
    ours: 'client:Aeron',
    same: `NULL_VALUE connect() printCounters() isClosed clientId conductorAgentInvoker isCommandActive()
      hasActiveCommands() close() addPublication() addExclusivePublication() asyncAddPublication()
      asyncAddExclusivePublication() asyncRemovePublication() getPublication() getExclusivePublication()
      addSubscription() asyncAddSubscription() asyncRemoveSubscription() getSubscription()
      nextCorrelationId() nextSessionId() countersReader addCounter() addStaticCounter()
      asyncAddCounter() asyncAddStaticCounter() getCounter() asyncRemoveCounter()
      addAvailableCounterHandler() removeAvailableCounterHandler() addUnavailableCounterHandler()
      removeUnavailableCounterHandler() addCloseHandler() removeCloseHandler()`,
    other: [
      ['context', '{settings}'],
      [
        'addSubscription asyncAddSubscription',
        'Both image handlers are optional, so you pass them in one object: {client:ImageHandlers}.',
      ],
      [
        'addCounter addStaticCounter asyncAddCounter asyncAddStaticCounter',
        'Pass a label, as in Java. To give the counter a key, pass {client:CounterDetails} instead.',
      ],
    ],
  },
  {
    java: 'io.aeron.Aeron.Context',
    ours: 'client:AeronOptions',
    same: `clientName useConductorAgentInvoker preTouchMappedMemory driverAgentInvoker idleStrategy
      awaitingIdleStrategy errorHandler subscriberErrorHandler availableImageHandler
      unavailableImageHandler availableCounterHandler unavailableCounterHandler closeHandler
      keepAliveIntervalNs driverTimeoutMs idleSleepDurationNs resourceLingerDurationNs
      closeLingerDurationNs aeronDirectoryName publicationErrorFrameHandler`,
    other: [
      [
        'clientId filePageSize interServiceTimeoutNs',
        'The driver sets these. Read {client:Aeron.clientId} and {client:Aeron.filePageSize}.',
      ],
      [
        `conclude clientLock epochClock nanoClock toClientBuffer toDriverBuffer driverProxy threadFactory
        close`,
        LEAVE_OUT,
      ],
    ],
  },
  {
    java: 'io.aeron.CommonContext',
    ours: 'client:DriverDirectory',
    same: 'isDriverActive() requestDriverTermination() saveErrorLog() nextCorrelationId()',
    other: [
      [
        `PRINT_CONFIGURATION_ON_START_PROP_NAME DRIVER_TIMEOUT_PROP_NAME DEBUG_TIMEOUT_PROP_NAME
        AERON_DIR_PROP_NAME AERON_DIR_PROP_DEFAULT ENABLE_EXPERIMENTAL_FEATURES_PROP_NAME
        FALLBACK_LOGGER_PROP_NAME SECURE_RANDOM_ALGORITHM_PROP_NAME DEFAULT_DRIVER_TIMEOUT_MS
        DRIVER_TIMEOUT_MS aeronDirectoryName driverTimeoutMs enableExperimentalFeatures fallbackLogger
        shouldPrintConfigurationOnStart checkDebugTimeout setupErrorHandler`,
        'Use {client:AeronOptions}, or write the [property name](CONFIG.md) as a string.',
      ],
      ['NULL_SESSION_ID', '{client:Aeron.NULL_VALUE}'],
      ['SECURE_RANDOM_ALGORITHM_DEFAULT getSecureRandomAlgorithm', 'Node.js chooses the random number algorithm.'],
      [
        `IPC_MEDIA UDP_MEDIA IPC_CHANNEL UDP_CHANNEL SPY_PREFIX ENDPOINT_PARAM_NAME INTERFACE_PARAM_NAME
        INITIAL_TERM_ID_PARAM_NAME TERM_ID_PARAM_NAME TERM_OFFSET_PARAM_NAME TERM_LENGTH_PARAM_NAME
        MTU_LENGTH_PARAM_NAME TTL_PARAM_NAME MDC_CONTROL_PARAM_NAME MDC_CONTROL_MODE_PARAM_NAME
        MDC_CONTROL_MODE_MANUAL MDC_CONTROL_MODE_DYNAMIC CONTROL_MODE_RESPONSE SESSION_ID_PARAM_NAME
        LINGER_PARAM_NAME RELIABLE_STREAM_PARAM_NAME TAGS_PARAM_NAME TAG_PREFIX SPARSE_PARAM_NAME
        ALIAS_PARAM_NAME EOS_PARAM_NAME TETHER_PARAM_NAME GROUP_PARAM_NAME REJOIN_PARAM_NAME
        CONGESTION_CONTROL_PARAM_NAME FLOW_CONTROL_PARAM_NAME GROUP_TAG_PARAM_NAME
        SPIES_SIMULATE_CONNECTION_PARAM_NAME SOCKET_SNDBUF_PARAM_NAME SOCKET_RCVBUF_PARAM_NAME
        RECEIVER_WINDOW_LENGTH_PARAM_NAME MEDIA_RCV_TIMESTAMP_OFFSET_PARAM_NAME
        CHANNEL_RECEIVE_TIMESTAMP_OFFSET_PARAM_NAME CHANNEL_SEND_TIMESTAMP_OFFSET_PARAM_NAME
        RESERVED_OFFSET RESPONSE_ENDPOINT_PARAM_NAME RESPONSE_CORRELATION_ID_PARAM_NAME
        PROTOTYPE_CORRELATION_ID NAK_DELAY_PARAM_NAME UNTETHERED_WINDOW_LIMIT_TIMEOUT_PARAM_NAME
        UNTETHERED_LINGER_TIMEOUT_PARAM_NAME UNTETHERED_RESTING_TIMEOUT_PARAM_NAME MAX_RESEND_PARAM_NAME
        STREAM_ID_PARAM_NAME PUBLICATION_WINDOW_LENGTH_PARAM_NAME`,
        "Write the [channel](CHANNELS.md) as a string, such as `'aeron:ipc'`, or call {client:channelUri}.",
      ],
      ['getAeronDirectoryName aeronDirectory', '{path}'],
      ['generateRandomDirName', '{random}'],
      ['newDefaultCncFile newCncFile cncFile mapExistingCncFile', '{cncFilePath}'],
      ['countersMetaDataBuffer countersValuesBuffer', '{readCounters}'],
      ['deleteAeronDirectory', '{delete}'],
      ['printErrorLog errorLogBuffer saveExistingErrors', '{errorLog}, {saveErrorLog}'],
      ['driverFilePageSize', '{client:Aeron.filePageSize}'],
      [
        'conclude isConcluded concludeAeronDirectory close',
        'Omit these. A `DriverDirectory` needs no setup call, and keeps no file open.',
      ],
    ],
  },
  {
    java: 'io.aeron.Publication',
    ours: 'client:Publication',
    same: `NOT_CONNECTED BACK_PRESSURED ADMIN_ACTION CLOSED MAX_POSITION_EXCEEDED positionBitsToShift
      termBufferLength maxPossiblePosition channel streamId sessionId initialTermId maxMessageLength
      maxPayloadLength originalRegistrationId isOriginal registrationId isConnected close() isClosed
      channelStatus channelStatusId localSocketAddresses position positionLimit positionLimitId
      availableWindow offer() tryClaim() addDestination() removeDestination() asyncAddDestination()
      asyncRemoveDestination() errorString()`,
    other: [],
  },
  {
    java: 'io.aeron.ConcurrentPublication',
    ours: 'client:ConcurrentPublication',
    same: 'availableWindow offer() tryClaim()',
    other: [],
  },
  {
    java: 'io.aeron.ExclusivePublication',
    ours: 'client:ExclusivePublication',
    same: `revokeOnClose() revoke() position availableWindow termId termOffset offer() tryClaim()
      appendPadding() offerBlock()`,
    other: [],
  },
  {
    java: 'io.aeron.Subscription',
    ours: 'client:Subscription',
    same: `channel streamId registrationId availableImageHandler unavailableImageHandler poll()
      controlledPoll() blockPoll() rawPoll() isConnected hasNoImages imageCount imageBySessionId()
      imageAtIndex() images forEachImage() close() isClosed channelStatus channelStatusId
      localSocketAddresses addDestination() removeDestination() asyncAddDestination()
      asyncRemoveDestination() tryResolveChannelEndpointPort() resolvedEndpoint`,
    other: [],
  },
  {
    java: 'io.aeron.Image',
    ours: 'client:Image',
    same: `positionBitsToShift termBufferLength sessionId sourceIdentity mtuLength initialTermId correlationId
      subscription isClosed joinPosition position subscriberPositionId isEndOfStream endOfStreamPosition
      activeTransportCount isPublicationRevoked poll() controlledPoll() boundedPoll()
      boundedControlledPoll() blockPoll() rawPoll() reject()`,
    other: [
      ['fileChannel', "Read the term's bytes with {blockPoll}."],
      ['controlledPeek', 'Call {boundedControlledPoll}, and return `ABORT` to leave a fragment unread.'],
    ],
  },
  {
    java: 'io.aeron.logbuffer.Header',
    ours: 'client:Header',
    same: `context position positionBitsToShift initialTermId offset buffer frameLength sessionId streamId
      termId termOffset nextTermOffset type flags reservedValue`,
    other: [['fragmentedFrameLength', 'Only the fragment assemblers set this value. Read {position} instead.']],
  },
  {
    java: 'io.aeron.logbuffer.BufferClaim',
    ours: 'client:BufferClaim',
    same: 'length headerType flags reservedValue putBytes() commit() abort()',
    other: [
      ['wrap', '{client:Publication.tryClaim} initialises the claim for you.'],
      [
        'buffer offset',
        'Write with methods such as {putInt32} and {putUtf8}, which check the bounds and take offsets from the start of the message. {uncheckedBuffer} and {uncheckedOffset} are for encoders. The unchecked buffer spans the entire term, not only the claimed frame.',
      ],
    ],
  },
  {
    java: 'io.aeron.FragmentAssembler',
    ours: 'client:FragmentAssembler',
    same: 'delegate onFragment freeSessionBuffer() clear()',
    other: [
      ['isDirectByteBuffer', 'There is only one kind of buffer.'],
      [
        'onFragment',
        'A handler is a function, so write `subscription.poll(assembler.onFragment, 10)`. This applies to every kind of assembler.',
      ],
    ],
  },
  {
    java: 'io.aeron.ControlledFragmentAssembler',
    ours: 'client/low-level:ControlledFragmentAssembler',
    same: 'delegate onFragment freeSessionBuffer() clear()',
    other: [['isDirectByteBuffer', 'There is only one kind of buffer.']],
  },
  {
    java: 'io.aeron.BufferBuilder',
    ours: 'client/low-level:BufferBuilder',
    same: 'capacity limit nextTermOffset buffer reset() compact() append() captureHeader() completeHeader()',
    other: [],
  },
  {
    java: 'io.aeron.DirectBufferVector',
    ours: 'client/low-level:DirectBufferVector',
    same: 'reset() buffer offset length validateAndComputeLength()',
    other: [['validate', '{validateAndComputeLength}']],
  },
  {
    java: 'io.aeron.ChannelUri',
    ours: 'client:ChannelUri',
    same: `prefix media isUdp isIpc scheme get() put() remove() containsKey() channelTag entityTag
      initialPosition() parse() addSessionId() addAliasIfAbsent() transformAlias() isTagged() getTag()
      createDestinationUri() replaceEndpointWildcardPort() forEachParameter() hasControlModeResponse
      replacePortWithWildcard() isControlModeResponse()`,
    other: [
      ['AERON_SCHEME', '{scheme}'],
      [
        'SPY_QUALIFIER INVALID_TAG MAX_URI_LENGTH',
        '{codecs:SPY_QUALIFIER}, {codecs:INVALID_TAG}, {codecs:MAX_URI_LENGTH}',
      ],
    ],
  },
  {
    java: 'io.aeron.ChannelUriStringBuilder',
    ours: 'client/low-level:ChannelUriStringBuilder',
    same: `clear() validate() prefix() media() endpoint networkInterface controlEndpoint controlMode reliable
      ttl mtu termLength initialTermId termId termOffset sessionId taggedSessionId() linger sparse eos
      tether group tags() isSessionIdTagged() alias congestionControl flowControl taggedFlowControl()
      minFlowControl() groupTag rejoin spiesSimulateConnection initialPosition() socketSndbufLength
      socketRcvbufLength receiverWindowLength mediaReceiveTimestampOffset channelReceiveTimestampOffset
      channelSendTimestampOffset responseEndpoint responseCorrelationId nakDelay
      untetheredWindowLimitTimeout untetheredLingerTimeout untetheredRestingTimeout maxResend streamId
      publicationWindowLength build()`,
    other: [
      ['TAG_PREFIX', "Call {taggedSessionId}, or write `'tag:'`."],
      [
        'untetheredWindowLimitTimeoutNs untetheredLingerTimeoutNs untetheredRestingTimeoutNs',
        '{untetheredWindowLimitTimeout}, {untetheredLingerTimeout} and {untetheredRestingTimeout} also accept nanoseconds.',
      ],
    ],
  },
  {
    java: 'io.aeron.Counter',
    ours: 'client:Counter',
    same: 'correlationId registrationId close() isClosed',
    other: [['new', '{of}']],
  },
  {
    java: 'io.aeron.status.ReadableCounter',
    ours: 'client/low-level:ReadableCounter',
    same: 'registrationId counterId state label get() getPlain() close() isClosed',
    other: [['getWeak', "{getPlain}, which is Agrona's newer name for the same method."]],
  },
  {
    java: 'io.aeron.status.ChannelEndpointStatus',
    ours: 'client/low-level:ChannelEndpointStatus',
    same: 'INITIALIZING ERRORED ACTIVE CLOSING',
    other: [
      [
        'status',
        '{client/low-level:channelEndpointStatusName}, because `ChannelEndpointStatus` contains only the state constants.',
      ],
      ['NO_ID_ALLOCATED', '{codecs:NO_CHANNEL_STATUS_ID}'],
      [
        'CHANNEL_OFFSET MAX_CHANNEL_LENGTH allocate',
        'The driver allocates the counter. {codecs:readChannelCounterKey} reads its key.',
      ],
    ],
  },
  {
    java: 'io.aeron.security.Authenticator',
    ours: 'client/low-level:Authenticator',
    same: 'onConnectRequest() onChallengeResponse() onConnectedSession() onChallengedSession()',
    other: [],
  },
  {
    java: 'io.aeron.security.SessionProxy',
    ours: 'client/low-level:SessionProxy',
    same: 'sessionId challenge() authenticate() reject()',
    other: [],
  },
  {
    java: 'io.aeron.security.CredentialsSupplier',
    ours: 'client/low-level:CredentialsSupplier',
    same: 'encodedCredentials() onChallenge()',
    other: [],
  },
  {
    java: 'io.aeron.security.AuthorisationService',
    ours: 'client/low-level:AuthorisationService',
    same: 'isAuthorised()',
    other: [
      [
        'ALLOW_ALL DENY_ALL DENY_ALL_NAME ALLOW_ALL_NAME',
        'Import {client/low-level:ALLOW_ALL} or {client/low-level:DENY_ALL}, because an interface has no constants in TypeScript.',
      ],
    ],
  },
  {
    java: 'org.agrona.DirectBuffer',
    ours: 'client:AtomicBuffer',
    same: 'capacity getBytes() getStringAscii() getStringUtf8() boundsCheck()',
    other: [
      [
        'getByte getShort getChar getInt getFloat getDouble',
        'The names are those of `DataView`: {getInt8}, {getInt16}, {getUint16}, {getInt32}, {getFloat32}, {getFloat64}. For big-endian values, use {view}.',
      ],
      ['getLong', '{getBigInt64}, or {getInt64Unaligned} to get a `number` instead of a `bigint`.'],
      ['getStringWithoutLengthAscii getStringWithoutLengthUtf8', '{getAscii}, {getUtf8}'],
      [
        'parseNaturalIntAscii parseNaturalLongAscii parseIntAscii parseLongAscii',
        'Pass the result of {getAscii} to `Number` or `BigInt`.',
      ],
      ['wrap', 'A buffer cannot be pointed at different memory. Create a new buffer, or call {slice}.'],
      ['addressOffset byteArray byteBuffer wrapAdjustment', '{bytes}'],
      ['STR_HEADER_LEN', 'Use the literal value 4.'],
      [
        `DISABLE_ARRAY_CONTENT_PRINTOUT_PROP_NAME DISABLE_BOUNDS_CHECKS_PROP_NAME SHOULD_BOUNDS_CHECK
        checkLimit`,
        'Call {boundsCheck}. No property turns bounds checks on or off.',
      ],
    ],
  },
  {
    java: 'org.agrona.MutableDirectBuffer',
    ours: 'client:AtomicBuffer',
    same: 'setMemory() putBytes() putStringAscii() putStringUtf8()',
    other: [
      [
        'putByte putShort putChar putInt putFloat putDouble',
        '{putInt8}, {putInt16}, {putUint16}, {putInt32}, {putFloat32}, {putFloat64}',
      ],
      ['putLong', '{putBigInt64}, or {putInt64Unaligned} to write a `number` instead of a `bigint`.'],
      [
        'putBytes',
        '{putBytes} copies from an `AtomicBuffer`, and {putUint8Array} from an array. Each method accepts only one source type, for performance.',
      ],
      ['putStringWithoutLengthAscii putStringWithoutLengthUtf8', '{putAscii}, {putUtf8}'],
      [
        `putIntAscii putNaturalIntAscii putNaturalPaddedIntAscii putNaturalIntAsciiFromEnd
        putNaturalLongAscii putLongAscii`,
        'Pass `String(value)` to {putAscii}.',
      ],
      ['isExpandable', 'A buffer never grows.'],
    ],
  },
  {
    java: 'org.agrona.concurrent.AtomicBuffer',
    ours: 'client:AtomicBuffer',
    same: '',
    other: [
      [
        'getIntVolatile getIntAcquire getIntOpaque getLongVolatile getLongAcquire getLongOpaque',
        '{getInt32Volatile}, {getInt64Volatile}',
      ],
      [
        'putIntOrdered putIntOpaque putIntRelease putLongOrdered putLongOpaque putLongRelease',
        '{putInt32Release}, {putInt64Release}',
      ],
      ['putLongVolatile', '{putInt64Volatile}'],
      [
        `addLongOrdered addLongOpaque addLongRelease addIntOrdered addIntRelease addIntOpaque getAndAddLong
        getAndAddInt`,
        '{getAndAddInt32}, {getAndAddInt64}',
      ],
      ['compareAndSetLong compareAndSetInt', '{compareAndSetInt32}, {compareAndSetInt64}'],
      [
        'ALIGNMENT STRICT_ALIGNMENT_CHECKS_PROP_NAME STRICT_ALIGNMENT_CHECKS verifyAlignment',
        'Align the buffer to 8 bytes, as {allocate} does.',
      ],
      [
        `compareAndExchangeLong getAndSetLong putIntVolatile compareAndExchangeInt getAndSetInt
        getShortVolatile putShortVolatile getCharVolatile putCharVolatile getByteVolatile putByteVolatile`,
        "Use JavaScript's `Atomics` on a view such as {bytes}, {int32} or {bigInt64}.",
      ],
    ],
  },
  {
    java: 'org.agrona.concurrent.Agent',
    ours: 'client/low-level:Agent',
    same: 'onStart() doWork() onClose() roleName',
    other: [],
  },
  {
    java: 'org.agrona.concurrent.AgentRunner',
    ours: 'client/low-level:AgentRunner',
    same: 'agent isClosed run() close()',
    other: [
      [
        'TOMBSTONE RETRY_CLOSE_TIMEOUT_MS startOnThread thread',
        "Call {run}. JavaScript cannot move an object to another thread, so the agent runs on the caller's event loop.",
      ],
    ],
  },
  {
    java: 'org.agrona.concurrent.IdleStrategy',
    ours: 'client/low-level:IdleStrategy',
    same: 'idle() reset() alias',
    other: [
      [
        'idle',
        '{idle} returns how long to wait, because the event loop must not block. Pass the strategy to {client/low-level:AgentRunner} or {client:Subscription.startPolling}.',
      ],
    ],
  },
  {
    java: 'org.agrona.concurrent.BackoffIdleStrategy',
    ours: 'client/low-level:BackoffIdleStrategy',
    same: 'idle() reset() alias',
    other: [
      [
        'new',
        'Pass {client/low-level:BackoffLimits}, so that you can copy {client/low-level:DEFAULT_BACKOFF} and change one limit.',
      ],
      [
        'ALIAS DEFAULT_MAX_SPINS DEFAULT_MAX_YIELDS DEFAULT_MIN_PARK_PERIOD_NS DEFAULT_MAX_PARK_PERIOD_NS',
        '{alias}, {client/low-level:DEFAULT_BACKOFF}',
      ],
    ],
  },
  {
    java: 'org.agrona.concurrent.status.CountersReader',
    ours: 'client/low-level:CountersReader',
    same: `NULL_COUNTER_ID RECORD_UNUSED RECORD_ALLOCATED RECORD_RECLAIMED maxCounterId metaDataBuffer
      valuesBuffer forEach() findByRegistrationId() findByTypeIdAndRegistrationId() getCounterValue()
      getCounterRegistrationId() getCounterOwnerId() getCounterReferenceId() getCounterState()
      getCounterTypeId() getCounterLabel()`,
    other: [
      [
        'getFreeForReuseDeadline NOT_FREE_TO_REUSE',
        '{getFreeForReuseDeadlineMs}, because names of time values include their unit.',
      ],
      ['DEFAULT_TYPE_ID DEFAULT_REGISTRATION_ID DEFAULT_OWNER_ID DEFAULT_REFERENCE_ID', 'Use the literal value 0.'],
      ['labelCharset', '{getCounterLabel} decodes the label.'],
      [
        `REGISTRATION_ID_OFFSET OWNER_ID_OFFSET REFERENCE_ID_OFFSET TYPE_ID_OFFSET
        FREE_FOR_REUSE_DEADLINE_OFFSET KEY_OFFSET LABEL_OFFSET FULL_LABEL_LENGTH MAX_LABEL_LENGTH
        MAX_KEY_LENGTH METADATA_LENGTH COUNTER_LENGTH counterOffset metaDataOffset`,
        'Call {getCounterKey}. The layout constants are exported separately, because counter writers also use them: {core:counterOffset}, {core:counterMetadataOffset}, {core:COUNTER_KEY_OFFSET} and so on.',
      ],
    ],
  },
  {
    java: 'org.agrona.concurrent.status.AtomicCounter',
    ours: 'client:Counter',
    same: `id close() isClosed label updateLabel() appendToLabel() increment() incrementRelease() decrement()
      set() setPlain() getAndAdd() getAndAddRelease() compareAndSet() get() getPlain() proposeMax()`,
    other: [
      ['getAndSet', '{compareAndSet}'],
      [
        'disconnectCountersManager updateKey',
        'The driver manages the counter. Pass the key to {client:Aeron.addCounter}.',
      ],
      [
        `incrementOrdered incrementOpaque incrementPlain decrementOrdered decrementRelease decrementOpaque
        decrementPlain setOrdered setRelease setOpaque setWeak getAndAddOrdered getAndAddOpaque
        getAndAddPlain getAcquire getOpaque getWeak proposeMaxOrdered proposeMaxRelease proposeMaxOpaque`,
        'Drop the memory order from the name: {increment}, {decrement}, {set}, {getAndAdd}, {get}, {proposeMax}.',
      ],
    ],
  },
  {
    java: 'org.agrona.sbe.MessageFlyweight',
    ours: 'codecs/sbe:SbeFlyweight',
    same: '',
    other: [
      ['limit', 'The message ends at {offset} plus {encodedLength}. That length includes the message header.'],
      [
        'sbeBlockLength sbeTemplateId sbeSemanticType',
        "Read {actingBlockLength}, or the message's entry in the generated {codecs/sbe:SbeSchema}.",
      ],
    ],
  },
];
