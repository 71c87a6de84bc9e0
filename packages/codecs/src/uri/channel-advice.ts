// SPDX-License-Identifier: Apache-2.0
/** Pure functions that detect common mistakes in channel URIs. Such URIs are valid, so a driver accepts them. */

import { isLoopbackEndpoint, nearestName } from '@aeron/core/internal';
import { isMulticastGroup } from './group-channels.ts';
import { invalidUri } from './parameter-kinds.ts';
import { URI_PARAMETERS } from './uri-parameters.ts';

const KNOWN_PARAMETER_NAMES: readonly string[] = Object.values(URI_PARAMETERS).map(({ name }) => name);
const NAMES_BY_LETTERS = new Map(
  Object.entries(URI_PARAMETERS).flatMap(([key, { name }]) => [key, name].map((each) => [lettersOf(each), name])),
);
/** Names below this length must have the same letters as a known one, because any two short names look similar. */
const MIN_SPELL_CHECK_LENGTH = 6;
const IPV4_MULTICAST_ENDPOINT = /^((?:22[4-9]|23\d)\.\d+\.\d+\.)(\d+)(:\d+)$/;
const LOCAL_OR_WILDCARD_ENDPOINT = /^(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\]):|:0$/;

type Parameters = Readonly<Record<string, string | undefined>>;
type Side = 'publication' | 'subscription';

/** Possible reasons why a stream does not connect. Each function returns a hint if its reason fits the channel. */
const CONNECTION_HINTS: readonly ((parameters: Parameters, side?: Side) => string | false | undefined)[] = [
  ({ endpoint = '' }) =>
    isMulticastGroup(endpoint) &&
    `The network must allow two multicast groups: ${endpoint} for data, and ${controlGroupOf(endpoint)} for status messages`,
  ({ endpoint = '', interface: name }) =>
    isMulticastGroup(endpoint) &&
    name === undefined &&
    'The channel has no interface= parameter, so the driver may have chosen the wrong network interface',
  ({ endpoint = '', ttl }) =>
    isMulticastGroup(endpoint) && ttl === undefined && 'Multicast crosses a router only with a ttl above 1',
  ({ endpoint = '', control = '' }) => {
    const address = [endpoint, control].find(isLoopbackEndpoint);
    return address && `${address} is a loopback address, which works only within one machine or container`;
  },
  ({ endpoint = '' }, side) =>
    side === 'publication' &&
    endpoint.startsWith('0.0.0.0:') &&
    `The endpoint must be the subscriber's address, not ${endpoint}`,
  ({ endpoint = '' }, side) => side !== 'subscription' && secondAddressAdvice(endpoint),
  ({ fc = '' }, side) => {
    const size = /,g:[^,/]*\/(\d+)/.exec(fc)?.[1];
    const tag = /^tagged.*,g:(-?\d+)/.exec(fc)?.[1];
    return (
      side === 'publication' && size && `fc=${fc} waits for ${size} receiving drivers${tag ? ` with gtag=${tag}` : ''}`
    );
  },
  ({ 'control-mode': mode }) =>
    mode === 'manual' && 'With control-mode=manual, each destination requires a call to addDestination',
  ({ 'control-mode': mode, control }, side) =>
    side === 'publication' &&
    mode === 'dynamic' &&
    `To receive this stream, a subscription must have control=${control}`,
  ({ 'session-id': id }, side) =>
    side === 'subscription' && id && `Only a publication with session-id=${id} is accepted`,
  ({ ssc }, side) =>
    side === 'publication' &&
    ssc !== 'true' &&
    'A spy subscription, such as a local recording, counts as a subscriber only with ssc=true',
];

/**
 * Returns hints on why a stream may not connect, to append to an error message. Each hint starts with `. `.
 *
 * @param side the side of the stream that the application added. If it is omitted, the hints cover only problems with
 * the addresses.
 */
export function connectionAdvice(channel: string, side?: Side): string {
  const parameters = parseParametersLeniently(channel);
  const causes = channel.startsWith('aeron:udp')
    ? CONNECTION_HINTS.flatMap((cause) => cause(parameters, side) || [])
    : ['The publisher and the subscriber of this channel must use the same media driver, so compare their aeron.dir'];
  return causes.map((cause) => `. ${cause}`).join('');
}

/**
 * Returns a hint for a sender that gets no response, in case the receiver's host has several IP addresses. Returns
 * undefined if that can't be the cause. A socket bound to 0.0.0.0 may respond from a different address than the one
 * that was contacted, and the sender's connected socket drops such responses.
 */
export function secondAddressAdvice(endpoint: string): string | undefined {
  return endpoint === '' || isMulticastGroup(endpoint) || LOCAL_OR_WILDCARD_ENDPOINT.test(endpoint)
    ? undefined
    : `If the receiver listens on 0.0.0.0, and ${endpoint} is a secondary address of its machine, such as a floating IP, its responses come from a different address. In that case, set aeron.driver.connect=false in the sender's media driver`;
}

/** Returns the parameter names in `channel` that drivers ignore. The application or a later version may define them. */
export function unknownParameters(channel: string): string[] {
  return Object.keys(parseParametersLeniently(channel)).filter((name) => !KNOWN_PARAMETER_NAMES.includes(name));
}

/** Describes the first unknown parameter that is a near miss of a known one, or of its name in code. */
export function misspeltParameterProblem(channel: string): string | undefined {
  for (const name of unknownParameters(channel)) {
    const letters = lettersOf(name);
    const nearest = name.length < MIN_SPELL_CHECK_LENGTH ? undefined : nearestName(name, KNOWN_PARAMETER_NAMES);
    const suggestion = NAMES_BY_LETTERS.get(letters) ?? nearest;
    if (suggestion !== undefined) {
      return `unknown channel parameter ${name}, did you mean ${suggestion}?`;
    }
  }
  return undefined;
}

/** A driver would ignore such a parameter, for example one that selects a session. @throws AeronError INVALID_URI. */
export function rejectMisspeltParameter(channel: string): void {
  const problem = misspeltParameterProblem(channel);
  if (problem !== undefined) {
    throw invalidUri(channel, problem);
  }
}

function lettersOf(name: string): string {
  return name.toLowerCase().replace(/[\s._-]/g, '');
}

/** Parses the parameters of a channel URI. Unlike `ChannelUri.parse`, it never throws. */
function parseParametersLeniently(channel: string): Parameters {
  return Object.fromEntries(Array.from(channel.matchAll(/[?|]([^=|?]+)=([^|]*)/g), ([, name, value]) => [name, value]));
}

function controlGroupOf(endpoint: string): string {
  const [, network, lastOctet, port] = IPV4_MULTICAST_ENDPOINT.exec(endpoint) ?? [];
  return lastOctet === undefined ? 'the next address' : `${network}${(Number(lastOctet) + 1) % 256}${port}`;
}
