// SPDX-License-Identifier: Apache-2.0
/** The settings for how clients connect to the archive, and how it responds to them. */
import { ParameterProblem, URI_PARAMETERS } from '@aeron/codecs/internal';
import { boolean, duration, integer, list, settingsTable, size, text } from '@aeron/core/internal';

/** Returns a validator that checks a setting against the bounds of the corresponding channel URI parameter. */
const uriParameterCheck =
  (key: 'mtu' | 'termLength') =>
  (length: number): string | undefined => {
    const accepted = URI_PARAMETERS[key].kind.accept(length);
    return accepted instanceof ParameterProblem ? accepted.text : undefined;
  };

export const controlSettings = settingsTable(
  {
    controlChannelEnabled: boolean({
      property: 'aeron.archive.control.channel.enabled',
      default: true,
      doc: 'Accept clients over UDP. If false, only clients of the same media driver can connect, over IPC.',
    }),
    controlChannel: text({
      property: 'aeron.archive.control.channel',
      isBasic: true,
      default: 'aeron:udp?endpoint=localhost:8010',
      doc: 'UDP channel on which the archive accepts clients.',
    }),
    controlStreamId: integer({
      property: 'aeron.archive.control.stream.id',
      default: 10,
      doc: 'Stream id on the control channel.',
    }),
    localControlChannel: text({
      property: 'aeron.archive.local.control.channel',
      default: 'aeron:ipc?term-length=64k',
      doc: 'IPC channel on which the archive accepts clients of the same media driver.',
    }),
    localControlStreamId: integer({
      property: 'aeron.archive.local.control.stream.id',
      default: 10,
      doc: 'Stream id on the local control channel.',
    }),
    controlTermBufferLength: size({
      property: 'aeron.archive.control.term.buffer.length',
      default: '64k',
      check: uriParameterCheck('termLength'),
      doc: "Term length of responses, unless set in the client's response channel URI.",
    }),
    controlTermBufferSparse: boolean({
      property: 'aeron.archive.control.term.buffer.sparse',
      default: true,
      doc: 'Whether the log buffers for requests and responses are sparse files.',
    }),
    controlMtuLength: size({
      property: 'aeron.archive.control.mtu.length',
      check: uriParameterCheck('mtu'),
      doc: "MTU of responses, unless set in the client's response channel URI. Unset: the media driver's MTU.",
    }),
    peerMaxSessions: integer({
      property: 'aeron.archive.peer.max.sessions',
      default: 256,
      min: 1,
      doc: 'Maximum number of control sessions per client key or address.',
    }),
    allPeersMaxSessions: integer({
      property: 'aeron.archive.all.peers.max.sessions',
      default: 1024,
      min: 1,
      doc: 'Maximum total number of control sessions. Local clients, and cluster members with keys, can still connect above this limit.',
    }),
    connectTimeoutNs: duration({
      property: 'aeron.archive.connect.timeout',
      default: '5s',
      min: '1ms',
      doc:
        'How long the archive waits for a client to be reachable during a connect, a response, or the start of a replay. ' +
        'This value is also the lifetime of a replay token.',
    }),
    sessionLivenessCheckIntervalNs: duration({
      property: 'aeron.archive.session.liveness.check.interval',
      default: '1s',
      min: '1ms',
      doc: 'Interval between liveness checks of a client.',
    }),
    recordingEventsEnabled: boolean({
      property: 'aeron.archive.recording.events.enabled',
      default: false,
      doc: 'Whether to publish recording start, progress and stop events.',
    }),
    recordingEventsChannel: text({
      property: 'aeron.archive.recording.events.channel',
      doc: 'Channel of the recording events.',
    }),
    recordingEventsStreamId: integer({
      property: 'aeron.archive.recording.events.stream.id',
      default: 30,
      doc: 'Stream id of the recording events.',
    }),
    authenticatorSupplier: text({
      property: 'aeron.archive.authenticator.supplier',
      default: 'io.aeron.security.DefaultAuthenticatorSupplier',
      doc:
        'Authenticates clients: a module (package, URL or path) whose export `createAuthenticator` returns an ' +
        'Authenticator. The default accepts all clients.',
    }),
    authorisationServiceSupplier: text({
      property: 'aeron.archive.authorisation.service.supplier',
      default: 'ALLOW_ALL',
      doc:
        'Authorises client requests: ALLOW_ALL, DENY_ALL, or a module (package, URL or path) whose export ' +
        "`createAuthorisationService` returns an AuthorisationService. If the driver has keys, this service can restrict a key's permissions, but not extend them.",
    }),
    grants: list({
      property: 'aeron.archive.grants',
      isBasic: true,
      default: '',
      doc:
        'Grants a client key access to recordings that other keys own. Applies only if the driver has keys. Each grant is KEY:read:SCOPE or KEY:change:SCOPE, ' +
        'where SCOPE is stream=ID, owner=KEY or all. As KEY, the literal (keyless) means all clients without a key.',
    }),
  },
  'Control sessions',
);
