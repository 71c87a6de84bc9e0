// SPDX-License-Identifier: Apache-2.0
/**
 * Parses and changes channel URIs. Parameters are strings here; channel-uri-builder.ts converts them.
 *
 * ```
 *   [aeron-spy:]aeron:<media>[?<key>=<value>(|<key>=<value>)*]
 * ```
 */

import { checkArgument, Expect, ExpectObject, requireSyncResult, withFields } from '@aeron/core/internal';
import { MAX_POSITION } from '../base/field-types.ts';
import { FRAME_ALIGNMENT } from '../logbuffer/frame-descriptor.ts';
import { isTermLength } from '../logbuffer/log-buffer-descriptor.ts';
import { computeTermIdFromPosition, computeTermOffsetFromPosition } from '../logbuffer/position.ts';
import { invalidUri } from './parameter-kinds.ts';

/** Maximum length of a URI in characters. */
export const MAX_URI_LENGTH = 4095;

/** The prefix of a spy channel, which reads a UDP publication of the same driver from shared memory. */
export const SPY_QUALIFIER = 'aeron-spy';
/** Media of UDP channels. */
export const UDP_MEDIA = 'udp';
/** Media of channels within one machine. */
export const IPC_MEDIA = 'ipc';
/** The value that `ChannelUri.getTag` returns when there is no tag. */
export const INVALID_TAG = -1n;

const SCHEME = 'aeron';
const AERON_PREFIX = `${SCHEME}:`;
const SPY_PREFIX = `${SPY_QUALIFIER}:`;
const TAG_PREFIX = 'tag:';
const WILDCARD_PORT = ':0';
const TAG_VALUE_PATTERN = /^[+-]?\d{1,19}$/;

/** A mutable channel URI. @source aeron-client/ChannelUri */
export class ChannelUri {
  readonly #parameters: Map<string, string>;
  #prefix: string;
  #media: string;

  private constructor(prefix: string, media: string, parameters: Map<string, string>) {
    this.#prefix = prefix;
    this.#media = media;
    this.#parameters = parameters;
  }

  /**
   * Parses a channel URI. If a parameter occurs twice, the last value is used. As in Java Aeron, an unknown media is
   * rejected only if the URI has no parameters, so check the media with `isUdp` or `isIpc`.
   *
   * @throws AeronError INVALID_URI for a malformed URI.
   */
  static parse(uri: string): ChannelUri {
    checkArgument('channel', uri, Expect.text);
    if (uri.length > MAX_URI_LENGTH) {
      throw invalidUri(
        uri,
        withFields`channel URI must have at most ${MAX_URI_LENGTH} characters, length=${uri.length}`,
      );
    }
    const prefix = uri.startsWith(SPY_PREFIX) ? SPY_QUALIFIER : '';
    const start = prefix === '' ? 0 : SPY_PREFIX.length;
    if (!uri.startsWith(AERON_PREFIX, start)) {
      throw invalidUri(uri, `channel URI must start with '${AERON_PREFIX}' or '${SPY_PREFIX}${AERON_PREFIX}'`);
    }
    const mediaStart = start + AERON_PREFIX.length;
    const queryStart = uri.indexOf('?', mediaStart);
    const media = uri.slice(mediaStart, queryStart < 0 ? undefined : queryStart);
    const illegalIndex = media.search(/[:|=]/);
    if (illegalIndex >= 0) {
      throw invalidUri(uri, `unexpected '${media[illegalIndex]}' in media at index ${mediaStart + illegalIndex}`);
    }
    if (queryStart < 0) {
      checkMedia(uri, media);
      return new ChannelUri(prefix, media, new Map());
    }
    return new ChannelUri(prefix, media, parseParameters(uri, queryStart + 1));
  }

  /** Returns `channel` with its `session-id` parameter set to `sessionId`. */
  static addSessionId(channel: string, sessionId: number): string {
    checkArgument('sessionId', sessionId, Expect.int32);
    const uri = ChannelUri.parse(channel);
    uri.put('session-id', String(sessionId));
    return uri.toString();
  }

  /** Returns the channel with this alias. Does not replace an existing alias, and does nothing if `alias` is empty. */
  static addAliasIfAbsent(channel: string, alias: string | undefined): string {
    checkArgument('channel', channel, Expect.text);
    checkArgument('alias', alias, Expect.optional(Expect.text));
    if (alias === undefined || alias === '') {
      return channel;
    }
    const uri = ChannelUri.parse(channel);
    if (uri.containsKey('alias')) {
      return channel;
    }
    uri.put('alias', alias);
    return uri.toString();
  }

  /** Returns `channel` with its alias replaced by the result of `transform`. An empty result removes the alias. */
  static transformAlias(channel: string, transform: (alias: string | undefined) => string | undefined): string {
    checkArgument('transform', transform, Expect.function);
    const uri = ChannelUri.parse(channel);
    const alias = requireSyncResult('transform', transform(uri.get('alias')));
    if (alias === undefined || alias === '') {
      uri.remove('alias');
    } else {
      uri.put('alias', alias);
    }
    return uri.toString();
  }

  /** Whether a value has the form `tag:<int64>`. */
  static isTagged(value: string | undefined): boolean {
    checkArgument('value', value, Expect.optional(Expect.text));
    return value?.startsWith(TAG_PREFIX) ?? false;
  }

  /** Returns the tag in `tag:<int64>`, else INVALID_TAG. @throws AeronError INVALID_URI if the tag is not an int64. */
  static getTag(value: string | undefined): bigint {
    if (value === undefined || !ChannelUri.isTagged(value)) {
      return INVALID_TAG;
    }
    const text = value.slice(TAG_PREFIX.length);
    const tag = TAG_VALUE_PATTERN.test(text) ? BigInt(text.replace('+', '')) : undefined;
    if (tag === undefined || BigInt.asIntN(64, tag) !== tag) {
      throw invalidUri(value, withFields`tag must be a 64-bit number, tag=${text}`);
    }
    return tag;
  }

  /** Returns a destination URI for `endpoint`. It copies only the media and the interface from `channel`. */
  static createDestinationUri(channel: string, endpoint: string): string {
    checkArgument('endpoint', endpoint, Expect.text);
    const uri = ChannelUri.parse(channel);
    const networkInterface = uri.get('interface');
    const destination = new ChannelUri('', uri.media, new Map());
    destination.put('endpoint', endpoint);
    if (networkInterface !== undefined) {
      destination.put('interface', networkInterface);
    }
    return destination.toString();
  }

  /** Returns the endpoint with port 0, or undefined if it has no port. */
  static replacePortWithWildcard(endpoint: string | undefined): string | undefined {
    checkArgument('endpoint', endpoint, Expect.optional(Expect.text));
    const portSeparator = endpoint?.lastIndexOf(':') ?? -1;
    return endpoint === undefined || portSeparator < 0
      ? undefined
      : `${endpoint.slice(0, portSeparator)}${WILDCARD_PORT}`;
  }

  /** Whether the channel has `control-mode=response`. */
  static isControlModeResponse(channel: string): boolean {
    return ChannelUri.parse(channel).hasControlModeResponse;
  }

  /** The prefix: `aeron-spy`, or an empty string. */
  get prefix(): string {
    return this.#prefix;
  }

  /** Sets the prefix. @throws AeronError INVALID_URI unless it is `aeron-spy` or empty. */
  set prefix(prefix: string) {
    checkArgument('prefix', prefix, Expect.text);
    if (prefix !== '' && prefix !== SPY_QUALIFIER) {
      throw invalidUri(this.toString(), withFields`prefix must be ${SPY_QUALIFIER} or empty, prefix=${prefix}`);
    }
    this.#prefix = prefix;
  }

  /** Always `aeron`. */
  get scheme(): string {
    return SCHEME;
  }

  /** The media: `udp` or `ipc`. A parsed URI may have another value, see `parse`. */
  get media(): string {
    return this.#media;
  }

  /** Sets the media. @throws AeronError INVALID_URI unless it is `udp` or `ipc`. */
  set media(media: string) {
    checkArgument('media', media, Expect.text);
    checkMedia(this.toString(), media);
    this.#media = media;
  }

  /** Whether media is `udp`. */
  get isUdp(): boolean {
    return this.#media === UDP_MEDIA;
  }

  /** Whether media is `ipc`. */
  get isIpc(): boolean {
    return this.#media === IPC_MEDIA;
  }

  /** Whether this is a spy channel, which reads a UDP publication of the same driver from shared memory. */
  get isSpy(): boolean {
    return this.#prefix === SPY_QUALIFIER;
  }

  /** The tag of the channel, which is the first value of the parameter `tags`. */
  get channelTag(): string | undefined {
    return this.#tag(0);
  }

  /** The tag of the publication or subscription, which is the second value of the parameter `tags`. */
  get entityTag(): string | undefined {
    return this.#tag(1);
  }

  /** Whether `control-mode=response`. */
  get hasControlModeResponse(): boolean {
    return this.get('control-mode') === 'response';
  }

  /** The value of a parameter. @param key name in the URI, such as `term-length`. */
  get(key: string): string | undefined;
  /** Returns the value of a parameter, or `defaultValue` if the URI does not have it. */
  get(key: string, defaultValue: string): string;
  get(key: string, defaultValue?: string): string | undefined {
    checkArgument('key', key, Expect.text);
    if (defaultValue !== undefined) {
      checkArgument('defaultValue', defaultValue, Expect.text);
    }
    return this.#parameters.get(key) ?? defaultValue;
  }

  /**
   * Sets a parameter.
   *
   * @returns the previous value.
   * @throws AeronError INVALID_URI if key or value contains a separator, or the URI would become too long.
   */
  put(key: string, value: string): string | undefined {
    checkArgument('key', key, Expect.text);
    checkArgument('value', value, Expect.text);
    if (key === '' || /[|=]/.test(key) || value.includes('|')) {
      throw invalidUri(
        this.toString(),
        withFields`key must not be empty or contain '|' or '=', and value must not contain '|', key=${key} value=${value}`,
      );
    }
    const previousValue = this.#parameters.get(key);
    const uri = this.toString();
    const length =
      uri.length + value.length + (previousValue === undefined ? `|${key}=`.length : -previousValue.length);
    if (length > MAX_URI_LENGTH) {
      throw invalidUri(
        uri,
        withFields`channel URI must have at most ${MAX_URI_LENGTH} characters, key=${key} length=${length}`,
      );
    }
    this.#parameters.set(key, value);
    return previousValue;
  }

  /** Removes a parameter. @returns the previous value. */
  remove(key: string): string | undefined {
    checkArgument('key', key, Expect.text);
    const previousValue = this.#parameters.get(key);
    this.#parameters.delete(key);
    return previousValue;
  }

  /** Whether the URI has this parameter, even with an empty value. */
  containsKey(key: string): boolean {
    checkArgument('key', key, Expect.text);
    return this.#parameters.has(key);
  }

  /** Calls `consumer` for each parameter, in the order of the URI. */
  forEachParameter(consumer: (key: string, value: string) => void): void {
    checkArgument('consumer', consumer, Expect.function);
    this.#parameters.forEach((value, key) => {
      consumer(key, value);
    });
  }

  /** Makes a publication start at `position`. @throws AeronError INVALID_URI for a bad position or term length. */
  initialPosition(position: number, initialTermId: number, termLength: number): void {
    checkInitialPosition(position, initialTermId, termLength);
    if (!(position >= 0 && position % FRAME_ALIGNMENT === 0)) {
      throw invalidUri(
        this.toString(),
        withFields`initial position must be a multiple of ${FRAME_ALIGNMENT}, position=${position}`,
      );
    }
    if (!isTermLength(termLength)) {
      throw invalidUri(this.toString(), withFields`invalid term length, term-length=${termLength}`);
    }
    this.put('init-term-id', String(initialTermId));
    this.put('term-id', String(computeTermIdFromPosition(position, termLength, initialTermId)));
    this.put('term-offset', String(computeTermOffsetFromPosition(position, termLength)));
    this.put('term-length', String(termLength));
  }

  /**
   * Replaces port 0 of the endpoint with the port of `resolvedEndpoint`. Any other port is left unchanged. A missing
   * endpoint becomes `resolvedEndpoint`.
   *
   * @throws AeronError INVALID_URI if `resolvedEndpoint` has no port, or port 0.
   */
  replaceEndpointWildcardPort(resolvedEndpoint: string): void {
    checkArgument('resolvedEndpoint', resolvedEndpoint, Expect.text);
    const portSeparator = resolvedEndpoint.lastIndexOf(':');
    if (portSeparator < 0 || resolvedEndpoint.endsWith(WILDCARD_PORT)) {
      throw invalidUri(
        this.toString(),
        withFields`resolved endpoint has no port, resolvedEndpoint=${resolvedEndpoint}`,
      );
    }
    const endpoint = this.get('endpoint');
    if (endpoint === undefined) {
      this.put('endpoint', resolvedEndpoint);
    } else if (endpoint.endsWith(WILDCARD_PORT)) {
      this.put('endpoint', endpoint.slice(0, -WILDCARD_PORT.length) + resolvedEndpoint.slice(portSeparator));
    }
  }

  /** Whether both URIs have the same prefix, media and parameters. The order of the parameters does not matter. */
  equals(that: ChannelUri): boolean {
    checkArgument('that', that, ExpectObject.channelUri);
    return (
      this.#prefix === that.#prefix &&
      this.#media === that.#media &&
      this.#parameters.size === that.#parameters.size &&
      [...this.#parameters].every(([key, value]) => that.#parameters.get(key) === value)
    );
  }

  /** Returns the URI as a string. Parsing it gives an equal ChannelUri. */
  toString(): string {
    const prefix = this.#prefix === '' ? '' : SPY_PREFIX;
    const parameters = [...this.#parameters].map(([key, value]) => `${key}=${value}`).join('|');
    return `${prefix}${AERON_PREFIX}${this.#media}${parameters === '' ? '' : `?${parameters}`}`;
  }

  /** Lets `checkDuplicatePackage` recognize an instance from another copy of this package. @internal */
  get [Symbol.for('aeron.class')](): string {
    return 'ChannelUri';
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  #tag(index: number): string | undefined {
    return this.#parameters.get('tags')?.split(',')[index];
  }
}

function parseParameters(uri: string, start: number): Map<string, string> {
  const parameters = new Map<string, string>();
  for (let at = start; ;) {
    const keyEnd = uri.indexOf('=', at);
    const keyText = uri.slice(at, keyEnd < 0 ? undefined : keyEnd);
    const separatorIndex = keyText.indexOf('|');
    if (separatorIndex >= 0) {
      throw invalidUri(
        uri,
        withFields`parameter has no value before the '|' at index ${at + separatorIndex}, key=${keyText.slice(0, separatorIndex)}`,
      );
    }
    if (keyEnd < 0) {
      throw invalidUri(uri, withFields`parameter without a value at index ${at}, key=${keyText}`);
    }
    if (keyText === '') {
      throw invalidUri(uri, `parameter without a key at index ${at}`);
    }
    const valueEnd = uri.indexOf('|', keyEnd);
    parameters.set(keyText, uri.slice(keyEnd + 1, valueEnd < 0 ? undefined : valueEnd));
    if (valueEnd < 0) {
      return parameters;
    }
    at = valueEnd + 1;
  }
}

/** Validates the arguments of `initialPosition`. @throws AeronError INVALID_ARGUMENT if one is out of range. */
export function checkInitialPosition(position: number, initialTermId: number, termLength: number): void {
  checkArgument('position', position, Expect.integer(0, MAX_POSITION));
  checkArgument('initialTermId', initialTermId, Expect.int32);
  checkArgument('termLength', termLength, Expect.int32);
}

function checkMedia(uri: string, media: string): void {
  if (media !== UDP_MEDIA && media !== IPC_MEDIA) {
    throw invalidUri(uri, withFields`unknown media, media=${media}`);
  }
}
