// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';
import { requireParameter } from '../../common/feed-channel.ts';
import type { ControlChannels } from '../control/control-channels.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';

/** Where the archive replays to. The default channel is derived from the control response channel, with a free port. */
export interface ReplayAddress {
  readonly replayChannel?: string | undefined;
  readonly replayStreamId?: number | undefined;
}

/** Derives the replay channel from the response channel, with a separate UDP port for each replay. */
export function chooseReplayChannel({ response }: ControlChannels): string {
  const uri = ChannelUri.parse(response);
  if (uri.isIpc) {
    return 'aeron:ipc';
  }
  const endpoint = ChannelUri.replacePortWithWildcard(uri.get('endpoint')) ?? '';
  const control = uri.get('control');
  const security = uri.containsKey('security') ? `|security=${uri.get('security')}` : '';
  return uri.hasControlModeResponse
    ? `aeron:udp?control-mode=response|control=${control}${security}`
    : `aeron:udp?endpoint=${endpoint}${security}`;
}

/** @throws AeronError INVALID_ARGUMENT if the channel asks for another frame or term length than the recording has. */
export function checkReplayLayout(replayChannel: string, { mtuLength, termBufferLength }: RecordingDescriptor): void {
  const uri = ChannelUri.parse(replayChannel);
  const reason = 'a replay has the layout of its recording';
  requireParameter(uri, 'mtu', mtuLength, reason);
  requireParameter(uri, 'termLength', termBufferLength, reason);
}

/** Validates a replay channel. @throws AeronError INVALID_ARGUMENT if the archive cannot replay to it; INVALID_URI. */
export function checkReplayChannel(replayChannel: string | undefined, { request }: ControlChannels): void {
  const uri = ChannelUri.parse(replayChannel ?? 'aeron:ipc');
  const details = withFields`replayChannel=${replayChannel} controlRequestChannel=${request}`;
  if (uri.hasControlModeResponse && uri.media !== ChannelUri.parse(request).media) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`replayChannel has control-mode=response, so it and controlRequestChannel must both be UDP or both IPC: ${details}`,
    );
  }
}
