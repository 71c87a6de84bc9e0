// SPDX-License-Identifier: Apache-2.0
/** The settings for how clients connect to the archive, and how it responds to them. */
import { ParameterProblem, URI_PARAMETERS } from '@aeron/codecs/internal';
import { boolean, duration, integer, list, settingsTable, size, text, trustNetworkSetting } from '@aeron/core/internal';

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
    trustNetwork: trustNetworkSetting,
    controlStreamId: integer({
      property: 'aeron.archive.control.stream.id',
      default: 10,
      doc: 'Stream id on which the archive receives client requests over UDP.',
    }),
    localControlChannel: text({
      property: 'aeron.archive.local.control.channel',
      default: 'aeron:ipc?term-length=64k',
      doc: 'IPC channel on which the archive accepts clients of the same media driver.',
    }),
    localControlStreamId: integer({
      property: 'aeron.archive.local.control.stream.id',
      default: 10,
      doc: 'Stream id on which the archive receives client requests over IPC.',
    }),
    controlTermBufferLength: size({
      property: 'aeron.archive.control.term.buffer.length',
      default: '64k',
      check: uriParameterCheck('termLength'),
      doc: 'Term length of responses. A value in the response channel overrides it.',
    }),
    controlTermBufferSparse: boolean({
      property: 'aeron.archive.control.term.buffer.sparse',
      default: true,
      doc: 'Whether the log buffers for requests and responses are sparse files.',
    }),
    controlMtuLength: size({
      property: 'aeron.archive.control.mtu.length',
      check: uriParameterCheck('mtu'),
      doc: "MTU of the archive's responses. A value in the response channel overrides it. Defaults to the driver's MTU.",
    }),
    peerMaxSessions: integer({
      property: 'aeron.archive.peer.max.sessions',
      default: 2048,
      min: 1,
      doc: 'Maximum number of control sessions per client key or address.',
    }),
    allPeersMaxSessions: integer({
      property: 'aeron.archive.all.peers.max.sessions',
      default: 4096,
      min: 1,
      doc: 'Maximum total number of control sessions. Local clients and members with a key are exempt.',
    }),
    connectTimeoutNs: duration({
      property: 'aeron.archive.connect.timeout',
      default: '5s',
      min: '1ms',
      doc:
        'Timeout for reaching a client with a response or a replay. ' +
        'Replay tokens, for response channels, also expire after this time.',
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
      doc: 'Channel of recording events.',
    }),
    recordingEventsStreamId: integer({
      property: 'aeron.archive.recording.events.stream.id',
      default: 30,
      doc: 'Stream id of recording events.',
    }),
    authenticatorSupplier: text({
      property: 'aeron.archive.authenticator.supplier',
      default: 'io.aeron.security.DefaultAuthenticatorSupplier',
      doc:
        'Module (package, URL or path) that authenticates clients. Its export `createAuthenticator` must return an ' +
        'Authenticator. The default accepts all.',
    }),
    authorisationServiceSupplier: text({
      property: 'aeron.archive.authorisation.service.supplier',
      default: 'ALLOW_ALL',
      doc:
        'Decides which client requests are allowed. Use ALLOW_ALL, DENY_ALL, or a module (package, URL or path) whose export ' +
        "`createAuthorisationService` returns an AuthorisationService. If the driver authenticates peers by key, this service can restrict a key's permissions, but not extend them.",
    }),
    grants: list({
      property: 'aeron.archive.grants',
      isBasic: true,
      default: '',
      doc:
        'Grants a client key access to recordings that other keys own. Applies only if the driver authenticates peers by key. Each grant is KEY:read:SCOPE or KEY:change:SCOPE, ' +
        'where SCOPE is stream=ID, owner=KEY or all. To refer to all clients without a key, write `(keyless)` as KEY.',
    }),
  },
  'Control sessions',
);
