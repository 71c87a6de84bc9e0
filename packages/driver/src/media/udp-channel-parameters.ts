// SPDX-License-Identifier: Apache-2.0
/** The parameters of a UDP channel that concern its sockets. Pure; resolves no names. */
import {
  type ChannelUri,
  keyNameOf,
  parseIdentity,
  URI_PARAMETERS,
  uriParameter,
  uriTag,
} from '@aeron/codecs/internal';
import { refuseChannel } from '../conductor/control-protocol-error.ts';
import { parseChannel } from '../conductor/rules/parse-channel.ts';
import type { ControlMode } from './udp-channel.ts';

/** The reserved value field of the frame header, which is before the payload. */
const RESERVED_VALUE_TIMESTAMP_OFFSET = -8;

/** The parts of a channel that need no name resolution. */
export type UdpChannelParameters = Readonly<ReturnType<typeof udpChannelParameters>>;

/** @throws AeronError INVALID_URI naming the parameter. */
export function udpChannelParameters(text: string) {
  const uri = parseChannel(text, 'udp');
  refuseTransportSecurity(uri);
  const controlMode = controlModeOf(uri.get('control-mode'));
  const endpointText = uri.get('endpoint');
  const controlText = uri.get('control');
  const tag = uriTag(uri, 'channel');
  if (controlMode === 'dynamic' && controlText === undefined) {
    refuseChannel(uri, 'explicit control expected with dynamic control mode, for example control=localhost:40456');
  }
  const isDistinct = endpointText !== undefined || controlText !== undefined || tag !== undefined;
  if (!isDistinct && controlMode !== 'manual' && controlMode !== 'response') {
    const unknown = unknownParameters(uri);
    const note = unknown.length === 0 ? '' : ` (unknown parameters: ${unknown.join(', ')})`;
    refuseChannel(uri, `URIs for UDP must specify an endpoint, control, tags, or control-mode=manual/response${note}`);
  }
  return {
    uri: text,
    controlMode,
    endpointText,
    controlText,
    tag,
    security: uriParameter(uri, 'security'),
    ...ownerKeyName(uri),
    interfaceText: uri.get('interface'),
    socketReceiveBufferLength: uriParameter(uri, 'socketRcvbufLength') ?? 0,
    socketSendBufferLength: uriParameter(uri, 'socketSndbufLength') ?? 0,
    receiverWindowLength: uriParameter(uri, 'receiverWindowLength') ?? 0,
    groupTag: uriParameter(uri, 'groupTag'),
    nakDelayNs: uriParameter(uri, 'nakDelay'),
    sendTimestampOffset: timestampOffset(uriParameter(uri, 'channelSendTimestampOffset')),
    receiveTimestampOffset: timestampOffset(uriParameter(uri, 'channelReceiveTimestampOffset')),
  };
}

function ownerKeyName(uri: ChannelUri): { readonly ownerKeyName?: string | undefined } {
  const owner = parseIdentity(uriParameter(uri, 'owner'));
  return owner?.startsWith('client:') ? { ownerKeyName: keyNameOf(owner) } : {};
}

/** Refuses `ats`, as the C driver does. Ignoring it, as the Java driver does, would send plain text unnoticed. */
function refuseTransportSecurity(uri: ChannelUri): void {
  const text = uri.get('ats') ?? 'false';
  if (text !== 'false') {
    refuseChannel(
      uri,
      `ats=${text} is not supported by this driver, which has its own transport security: see aeron.security.key.file`,
    );
  }
}

/** Names that are not in the table: misspelled, or from a newer version. Drivers ignore them, so they only appear in error messages. */
function unknownParameters(uri: ChannelUri): string[] {
  const known = new Set<string>(Object.values(URI_PARAMETERS).map(({ name }) => name));
  const unknown: string[] = [];
  uri.forEachParameter((name) => {
    if (!known.has(name)) {
      unknown.push(name);
    }
  });
  return unknown;
}

/** As in the reference, unknown text means no control mode. */
function controlModeOf(text: string | undefined): ControlMode {
  return text === 'manual' || text === 'dynamic' || text === 'response' ? text : 'none';
}

/** As in the reference, a negative offset turns timestamps off. */
function timestampOffset(offset: number | 'reserved' | undefined): number | undefined {
  if (offset === 'reserved') {
    return RESERVED_VALUE_TIMESTAMP_OFFSET;
  }
  return offset === undefined || (offset < 0 && offset !== RESERVED_VALUE_TIMESTAMP_OFFSET) ? undefined : offset;
}
