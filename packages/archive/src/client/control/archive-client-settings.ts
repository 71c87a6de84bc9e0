// SPDX-License-Identifier: Apache-2.0
/**
 * The table of an archive client's settings.
 *
 * @source aeron-archive/AeronArchive.Context
 */

import { MAX_CLIENT_NAME_LENGTH } from '@aeron/client/internal';
import { clientSettings } from '@aeron/client/low-level';
import {
  boolean,
  debugTimeoutSetting,
  duration,
  integer,
  type SettingsConfig,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';

/** The settings of an archive client, with one row per setting. */
export const archiveClientSettings = settingsTable(
  {
    aeronDirectoryName: clientSettings.rows.aeronDirectoryName,
    controlRequestChannel: text({
      property: 'aeron.archive.control.channel',
      isBasic: true,
      default: 'aeron:ipc',
      doc: 'Channel on which the archive accepts clients. The default reaches an archive that uses the same media driver.',
    }),
    controlRequestStreamId: integer({
      property: 'aeron.archive.control.stream.id',
      default: 10,
      doc: 'Stream id on which this client sends requests to the archive.',
    }),
    controlResponseChannel: text({
      property: 'aeron.archive.control.response.channel',
      doc:
        'Channel on which the archive responds to this client. The default is IPC for an archive that is reached over IPC, and an ephemeral port on ' +
        "localhost for an archive on localhost. For a remote archive, `ArchiveClient` uses this machine's address in the archive's subnet. A sole address is used in any subnet. Otherwise you must set the channel.",
    }),
    controlResponseStreamId: integer({
      property: 'aeron.archive.control.response.stream.id',
      default: 20,
      doc: 'Stream id on which this client receives responses from the archive.',
    }),
    controlTermBufferLength: size({
      property: 'aeron.archive.control.term.buffer.length',
      default: '64k',
      doc: 'Term length of archive requests and responses. The channel can override it.',
    }),
    controlTermBufferSparse: boolean({
      property: 'aeron.archive.control.term.buffer.sparse',
      default: true,
      doc: 'Whether the log buffers for requests and responses are sparse files.',
    }),
    controlMtuLength: size({
      property: 'aeron.archive.control.mtu.length',
      doc: "MTU of archive requests and responses. The channel can override it. Defaults to the driver's MTU.",
    }),
    reconnectTimeoutNs: duration({
      property: 'aeron.archive.client.reconnect.timeout',
      default: '30s',
      doc: 'Timeout for reconnecting to the archive or the driver. When it expires, message iterators fail, and so do calls that were given no timeout. A recovering publication survives any shorter outage. It also limits how long `extendRecording` waits for the recording to stop.',
    }),
    messageTimeoutNs: duration({
      property: 'aeron.archive.message.timeout',
      debugFactor: 1,
      default: '10s',
      min: '1ms',
      doc: 'Timeout for a response from the archive, and for each connection step.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the message timeout'),
    messageRetryAttempts: integer({
      property: 'aeron.archive.message.retry.attempts',
      min: 1,
      doc: 'Maximum number of attempts to send a request to the archive under back pressure. If unset, the client retries until `aeron.archive.message.timeout` expires.',
    }),
    recordingEventsChannel: text({
      property: 'aeron.archive.recording.events.channel',
      doc: 'Channel of recording events. The client only exposes it in `AeronArchive.settings` for applications that do.',
    }),
    recordingEventsStreamId: integer({
      property: 'aeron.archive.recording.events.stream.id',
      default: 30,
      doc: 'Stream id of recording events. The client only exposes it in `AeronArchive.settings`.',
    }),
    clientName: text({
      property: 'aeron.archive.client.name',
      default: '',
      maxLength: MAX_CLIENT_NAME_LENGTH,
      doc: "Name of this client in the archive's counters and logs.",
    }),
  },
  'Archive client',
);

/** The settings of a connected archive client, frozen. */
export type ArchiveClientSettings = SettingsConfig<typeof archiveClientSettings>;
