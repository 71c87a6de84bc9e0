// SPDX-License-Identifier: Apache-2.0
/** A number of bytes ends in `Bytes` if we have named it. Only the names that come from Aeron end in `Length`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { settingsPage } from '../docs/settings-page.ts';

const API = join(__dirname, 'reports');

/** Names of Aeron, Agrona and SBE. */
const AERON_NAMES = `
  actingBlockLength blockLength conductorBufferLength controlMtuLength controlTermBufferLength
  counterValuesBufferLength encodedLength errorBufferLength eventBufferLength eventLogFileMaxLength fileIoMaxLength
  frameLength headerLength initialWindowLength ipcMtuLength ipcPublicationTermWindowLength ipcTermBufferLength
  lossReportBufferLength maxFramedLength maxMessageLength maxPayloadLength maxRetransmissionLength maxWindowLength
  mtuLength nakLength newCatalogLength oldCatalogLength publicationTermBufferLength publicationTermWindowLength
  publicationWindowLength receiverWindowLength resendLength segmentFileLength socketRcvbufLength socketSndbufLength
  termBufferLength termLength toClientsBufferLength validateAndComputeLength windowLength
  checkTermLength computeFragmentedFrameLength computeLength computeLogLength computeMaxMessageLength gapLength
  LOG_META_DATA_LENGTH TERM_MAX_LENGTH TERM_MIN_LENGTH
  COUNTER_LENGTH MAX_UDP_PAYLOAD_LENGTH MAX_URI_LENGTH NULL_LENGTH SESSION_HEADER_LENGTH
`;

/** Our names for a length that Aeron defines, such as `MAX_KEY_LENGTH` of its counters, or for a limit on one. */
const VARIANTS = `
  minLength peerMaxTermLength socketReceiveBufferLength socketSendBufferLength
  COUNTER_METADATA_LENGTH ERROR_FRAME_MAX_MESSAGE_LENGTH MAX_COUNTER_KEY_LENGTH MAX_COUNTER_LABEL_LENGTH
`;

/** The length prefixes in Aeron's frames and commands. */
const PREFIXES = `
  channelLength hostNameLength keyLength labelLength logFileNameLength messageLength reasonLength sourceIdentityLength
  tokenLength
`;

const ALLOWED = new Set(`${AERON_NAMES} ${VARIANTS} ${PREFIXES}`.trim().split(/\s+/));

/** The name of a member, a constant or a function. Parameters are left out, because a caller never writes them. */
const DECLARED = /(?<=^ +(?:(?:static|readonly|get|set) )*|^export (?:const|function) )\w+(?:Length|_LENGTH)\b/gm;
/** The first column of a table of settings has the options. */
const OPTION = /(?<=^\| `)\w+Length(?=`)/gm;

const reports = readdirSync(API).map((name) => readFileSync(join(API, name), 'utf8'));

it.each([
  ['the public API', reports.join('\n'), DECLARED],
  ['the settings', settingsPage(), OPTION],
])('in %s, only names from Aeron end in Length', (_, text, pattern) => {
  const names = [...new Set(text.match(pattern))];
  expect(names).toContain('mtuLength');
  expect(names.filter((name) => !ALLOWED.has(name))).toEqual([]);
});
