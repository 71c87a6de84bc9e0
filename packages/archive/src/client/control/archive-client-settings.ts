// SPDX-License-Identifier: Apache-2.0
/**
 * Settings rows of an archive client.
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

/** The settings of an archive client, one row each. */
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
      doc: 'Stream id on the request channel.',
    }),
    controlResponseChannel: text({
      property: 'aeron.archive.control.response.channel',
      doc:
        'Channel on which the archive answers this client. Unset: IPC for an archive that is reached over IPC, and a free port of ' +
        'localhost for an archive on localhost. For any other archive, `ArchiveClient` takes the address of this machine in that network, or its only address. Otherwise set an address at which the archive can reach this client.',
    }),
    controlResponseStreamId: integer({
      property: 'aeron.archive.control.response.stream.id',
      default: 20,
      doc: 'Stream id on the response channel.',
    }),
    controlTermBufferLength: size({
      property: 'aeron.archive.control.term.buffer.length',
      default: '64k',
      doc: 'Term length of requests and responses, unless their channel says otherwise.',
    }),
    controlTermBufferSparse: boolean({
      property: 'aeron.archive.control.term.buffer.sparse',
      default: true,
      doc: 'Whether the logs of requests and responses take space only where they were written.',
    }),
    controlMtuLength: size({
      property: 'aeron.archive.control.mtu.length',
      doc: 'MTU of requests and responses, unless their channel says otherwise. Unset: that of the media driver.',
    }),
    reconnectTimeoutNs: duration({
      property: 'aeron.archive.client.reconnect.timeout',
      default: '30s',
      doc: 'How long loops over messages, and calls without a timeout, wait for an archive or a media driver that has gone. Then they fail. `extendRecording` waits as long for its recording to stop. A publication with `autoRecover` survives each outage that is shorter.',
    }),
    messageTimeoutNs: duration({
      property: 'aeron.archive.message.timeout',
      debugFactor: 1,
      default: '10s',
      min: '1ms',
      doc: 'How long to wait for a response of the archive, and for each step of connecting.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the message timeout'),
    messageRetryAttempts: integer({
      property: 'aeron.archive.message.retry.attempts',
      min: 1,
      doc: 'How often a request is offered while the archive does not take it. Unset: until the message timeout.',
    }),
    recordingEventsChannel: text({
      property: 'aeron.archive.recording.events.channel',
      doc: 'Channel on which the archive publishes when recordings start, progress and stop. The client only keeps it in `AeronArchive.settings`, for an application that subscribes to the events.',
    }),
    recordingEventsStreamId: integer({
      property: 'aeron.archive.recording.events.stream.id',
      default: 30,
      doc: 'Stream id of these events, kept in the same way.',
    }),
    clientName: text({
      property: 'aeron.archive.client.name',
      default: '',
      maxLength: MAX_CLIENT_NAME_LENGTH,
      doc: 'Name of this client in the counters and logs of the archive.',
    }),
  },
  'Archive client',
);

/** The settings of a connected archive client, frozen. */
export type ArchiveClientSettings = SettingsConfig<typeof archiveClientSettings>;
