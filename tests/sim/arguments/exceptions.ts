// SPDX-License-Identifier: Apache-2.0
/**
 * What the sweep of arguments omits or lets pass. A key is a class, an entry point such as `Aeron.connect` or `*.idle`,
 * the name of a slot, or a class or an entry point followed by the name of a slot.
 */
import { URI_PARAMETERS } from '@aeron/codecs/internal';
import type { BadValue } from './sweep.ts';

const each = <T>(keys: string, value: T): Record<string, T> =>
  Object.fromEntries(keys.split(/,\s*/).map((key) => [key.trim(), value]));

/** The reason why something is not swept. */
export const NOT_SWEPT: Readonly<Record<string, string>> = {
  ...each(
    `ArchiveSessionListener, Authenticator, AuthorisationService, ClusteredService, CongestionControl,
    ConsensusModuleExtension, ConsumeOptions, CredentialsSupplier, EgressListener, FlowControl, FollowListener,
    IdleStrategy, Logger, LossGenerator, NameResolver, NameResolverAgent, OpenTelemetryMeter, PrometheusRegistry,
    RecordingEventsListener, RecordingMessagesOptions, WritablePublication`,
    'the application implements it, and we call it',
  ),
  ...each(
    `ALLOW_ALL, ALLOW_ALL_AUTHENTICATOR, DENY_ALL, NULL_CREDENTIALS, FlowControlListener, AeronCluster.onNewLeader,

    SimpleAuthenticator.onConnectRequest, SimpleAuthenticator.onConnectedSession,
    SimpleAuthenticator.onChallengedSession, SimpleAuthorisationService.isAuthorised,
    CubicCongestionControl.onTrackRebuild, CubicCongestionControl.shouldMeasureRtt,
    CubicCongestionControl.onRttMeasurement, FixedLossGenerator.shouldDropFrame,
    MultiGapLossGenerator.shouldDropFrame, *.idle`,
    'only our code calls it, with what it has checked or decoded',
  ),
  ...each(
    `AtomicBuffer, FrameDescriptor, LogBufferDescriptor, TermBlockScanner, TermGapScanner, TermReader, TermScanner,
    BufferBuilder.append, BufferBuilder.captureHeader, BufferBuilder.completeHeader`,
    'raw access for each fragment, whose documentation says what it does not check',
  ),
  ...each(
    `AeronError, AgentTerminationError, ArchiveError, ChannelEndpointError, ClientTimeoutError,
    ConductorServiceTimeoutError, ConfigurationError, DriverTimeoutError, FollowError, RegistrationError`,
    'an error that refuses to be made would hide the fault that it reports',
  ),
  ...each(
    'isAeronError, archiveErrorCode, channelEndpointStatusName, errorString, *.errorString, offerAdvice',
    'it describes any value, also while an error is being handled, and has no effect',
  ),
  ...each(
    `BufferClaim.putUint8 value, BufferClaim.putInt8 value, BufferClaim.putUint16 value, BufferClaim.putInt16 value,
    BufferClaim.putUint32 value, BufferClaim.putInt32 value, BufferClaim.putInt64 value, BufferClaim.putFloat32 value,
    BufferClaim.putFloat64 value, BufferClaim.putBigInt64 value`,
    'a value is stored as a DataView stores it, and the documentation says so',
  ),
  'ArchiveProxy.constructor': 'only the type is exported',
  SessionProxy:
    'a throw would be a failure of the authenticator. So the server reports bad bytes, and rejects the client',
};

const HUGE: readonly BadValue[] = ['Infinity', 'huge'];

/** The values that have a meaning in a slot. meanings.slow.test.ts shows that the huge ones work. */
export const ALSO_VALID: Readonly<Record<string, readonly BadValue[]>> = {
  ...each(
    `timeoutMs, sendTimeoutMs, connectTimeoutMs, limitMs, timeLimitMs, saveIntervalMs, mergeProgressTimeoutMs,
    timeoutNs, connectResponseTimeoutNs, NodeDisk durationMs`,
    [...HUGE, 'fraction'],
  ),
  ...each('durationMs, delayMs, offsetMs, maxAgeMs, nowNs, decision, DriverDirectory driverTimeoutMs', ['fraction']),
  ...each('speed', [...HUGE, 'fraction']),
  ...each('ArchiveClient.replay recordingId, ArchiveDirectory.replay recordingId, ArchiveClient.consume feed', [
    'text',
  ]),
  ...each(
    `recordCount, subscriptionCount, fragmentLimit, blockLengthLimit, maxMessages, maxConcurrentRequests, maxSpins,
    maxYields, dump limit, NodeDisk count, limitPosition, deadline, end, AeronArchive length`,
    HUGE,
  ),
  ...each('destination, idOrAddress, requestKey', ['text']),
  // With these values, the call is one of another overload.
  ...each(
    `subscriptionId, ArchiveClient.stopRecording publication, AeronArchive.stopRecording publication,
    AeronArchive.startReplay position, AeronArchive.replay position, parts, RecoveringPublication.offer message,
    AeronCluster message`,
    ['text'],
  ),
  ...each(
    `ArchiveClient.addRecordedPublication options, ArchiveClient.extendRecording options, autoRecover, objectMode,
    readableStream options, defaultValue, script, ReadableCounter counterId`,
    ['undefined'],
  ),
};

/** The names of the slots that take 32 bits. */
export const INT32_NAMES = /^(?:\w*[sS]treamId|(?:replicationS|s)essionId|\w*[tT]ypeId|\w*[cC]ounterId|initialTermId)$/;

/** An error may use the name that the value has in a request, in a channel URI, or in a range of bytes. */
export const NAMED_AS: Readonly<Record<string, readonly string[]>> = {
  channelFragment: ['channel'],
  uri: ['channel'],
  source: ['buffer'],
  ...each('sourceOffset, firstOffset, secondOffset', ['offset']),
  ...each('firstLength, secondLength', ['length']),
  ...Object.fromEntries(Object.entries(URI_PARAMETERS).map(([key, { name }]) => [key, [name]])),
};

/** These accessors throw a RangeError for an offset outside of their message, as those of a Buffer do. */
export const THROWS_RANGE_ERROR = ['Message', 'BufferClaim'];

/** These slots take an object that may have state of its own, so an unknown member is no mistake. */
export const TAKES_ANY_MEMBER = ['listener', 'request'];
