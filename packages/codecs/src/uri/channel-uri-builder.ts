// SPDX-License-Identifier: Apache-2.0
/**
 * Creates channel URIs from typed values, either with `channelUri({...})` or with a builder like Java Aeron's. Both
 * take their parameters from the table `URI_PARAMETERS`.
 */
import {
  AeronError,
  checkArgument,
  checkDuplicatePackage,
  Expect,
  ExpectObject,
  type MessageText,
  unknownOptionMessage,
  withFields,
} from '@aeron/core/internal';
import { FRAME_ALIGNMENT } from '../logbuffer/frame-descriptor.ts';
import { checkTermLength } from '../logbuffer/log-buffer-descriptor.ts';
import { computeTermIdFromPosition, computeTermOffsetFromPosition } from '../logbuffer/position.ts';
import { ChannelUri, checkInitialPosition, IPC_MEDIA, SPY_QUALIFIER, UDP_MEDIA } from './channel-uri.ts';
import { int64, invalidUri, ParameterProblem, type SessionIdValue } from './parameter-kinds.ts';
import {
  parameterKind,
  URI_PARAMETER_KEYS,
  URI_PARAMETERS,
  type UriParameterInput,
  type UriParameterKey,
  type UriParameterValue,
} from './uri-parameters.ts';

/** Media and parameters of a channel. Sizes (bytes) and durations (ns) can also be strings such as `64k` and `5s`. */
export type ChannelUriOptions = {
  readonly media: 'udp' | 'ipc';
  /** `aeron-spy` makes a subscription read a UDP publication of the same driver directly from shared memory. */
  readonly prefix?: 'aeron-spy' | '' | undefined;
} & { readonly [K in UriParameterKey]?: UriParameterInput<K> | undefined };

/**
 * Creates a channel URI.
 *
 * ```ts
 * channelUri({ media: 'udp', endpoint: 'localhost:20121', termLength: '64k' });
 * // aeron:udp?endpoint=localhost:20121|term-length=64k
 * ```
 *
 * @throws AeronError INVALID_ARGUMENT for an invalid parameter.
 */
export function channelUri(options: ChannelUriOptions): string {
  checkArgument('options', options, Expect.record);
  const values = new Map<UriParameterKey, unknown>();
  for (const [key, rawInput] of Object.entries(options)) {
    if (key === 'media' || key === 'prefix' || rawInput === undefined) {
      continue;
    }
    if (!Object.hasOwn(URI_PARAMETERS, key)) {
      throw invalidArgument(unknownOptionMessage(key, rawInput, ['media', 'prefix', ...URI_PARAMETER_KEYS]));
    }
    values.set(key as UriParameterKey, accepted(key as UriParameterKey, rawInput as never));
  }
  checkStartPosition(Object.fromEntries(values) as ChannelParams);
  return formatUri(
    checkedPrefix(options.prefix === undefined ? '' : options.prefix),
    checkedMedia(options.media),
    values,
  );
}

/**
 * The builder's getter and setter for one parameter. Without an argument, it returns the value. Pass a value to set the
 * parameter, null to remove it, or a ChannelUri to copy the value from that URI.
 */
export interface ParameterMethod<K extends UriParameterKey, Self> {
  (): UriParameterValue<K> | undefined;
  (value: UriParameterInput<K> | ChannelUri | null | undefined): Self;
}

type ParameterMethods<Self> = { [K in UriParameterKey]: ParameterMethod<K, Self> };

const TAG_OR_NULL = Expect.either(Expect.int64, Expect.oneOf(null));

function checkFlowControlArguments(minGroupSize: number | null, timeout: string | null): void {
  checkArgument('minGroupSize', minGroupSize, Expect.either(Expect.nonNegativeInteger, Expect.oneOf(null)));
  checkArgument('timeout', timeout, Expect.either(Expect.text, Expect.oneOf(null)));
}

class Builder {
  #prefix = '';
  #media: string | undefined;
  /** Whether a number that is passed to `sessionId` is treated as a tag, and not as the session id itself. */
  #isSessionIdTagged = false;
  readonly #values = new Map<UriParameterKey, unknown>();

  constructor(initial?: string | ChannelUri) {
    checkArgument('initial', initial, Expect.optional(Expect.either(Expect.text, ExpectObject.channelUri)));
    if (initial !== undefined) {
      const uri = typeof initial === 'string' ? ChannelUri.parse(initial) : initial;
      this.#prefix = uri.prefix;
      this.#media = checkedMedia(uri.media);
      for (const [key, value] of Object.entries(parseParams(uri))) {
        this.#values.set(key as UriParameterKey, value);
      }
      this.#isSessionIdTagged = ChannelUri.isTagged(uri.get('session-id'));
    }
  }

  prefix(...rawInput: [] | [prefix: string | ChannelUri | null]): string | this {
    if (rawInput.length === 0) {
      return this.#prefix;
    }
    const [prefix] = rawInput;
    checkDuplicatePackage(prefix, ChannelUri);
    this.#prefix = checkedPrefix(prefix instanceof ChannelUri ? prefix.prefix : prefix === null ? '' : prefix);
    return this;
  }

  media(...rawInput: [] | [media: string | ChannelUri]): string | undefined | this {
    if (rawInput.length === 0) {
      return this.#media;
    }
    const [media] = rawInput;
    checkDuplicatePackage(media, ChannelUri);
    this.#media = checkedMedia(media instanceof ChannelUri ? media.media : media);
    return this;
  }

  parameter(key: UriParameterKey, rawInput: readonly unknown[]): unknown {
    if (rawInput.length === 0) {
      return this.#values.get(key);
    }
    const [input] = rawInput;
    checkDuplicatePackage(input, ChannelUri);
    const value =
      input instanceof ChannelUri ? parseParams(input)[key] : input == null ? undefined : accepted(key, input as never);
    if (value === undefined) {
      this.#values.delete(key);
    } else {
      this.#values.set(key, value);
    }
    return this;
  }

  tags(...rawInput: readonly unknown[]): unknown {
    const [channelTag, entityTag] = rawInput;
    if (rawInput.length >= 2) {
      checkArgument('channelTag', channelTag, TAG_OR_NULL);
      checkArgument('entityTag', entityTag, TAG_OR_NULL);
    }
    if (rawInput.length < 2 || entityTag === null) {
      const singleTag = Expect.int64.accepts(channelTag) ? String(channelTag) : channelTag;
      return this.parameter('tags', rawInput.length === 0 ? [] : [singleTag]);
    }
    if (channelTag == null) {
      throw invalidArgument(
        withFields`an entity tag requires a channel tag, so set both tags: entityTag=${String(entityTag)}`,
      );
    }
    return this.parameter('tags', [`${String(channelTag)},${String(entityTag)}`]);
  }

  sessionId(...rawInput: readonly unknown[]): unknown {
    const [input] = rawInput;
    if (typeof input === 'string') {
      this.#isSessionIdTagged = ChannelUri.isTagged(input);
    }
    this.parameter('sessionId', typeof input === 'number' && this.#isSessionIdTagged ? [`tag:${input}`] : rawInput);
    return rawInput.length === 0 ? this.#values.get('sessionId') : this;
  }

  taggedSessionId(tag: bigint | number | null): this {
    checkArgument('tag', tag, TAG_OR_NULL);
    this.#isSessionIdTagged = true;
    this.parameter('sessionId', [tag === null ? null : `tag:${tag}`]);
    return this;
  }

  isSessionIdTagged(...rawInput: [] | [isTagged: boolean]): boolean | this {
    if (rawInput.length === 0) {
      return this.#isSessionIdTagged;
    }
    checkArgument('isTagged', rawInput[0], Expect.boolean);
    this.#isSessionIdTagged = rawInput[0];
    const value = this.#values.get('sessionId') as SessionIdValue | undefined;
    if (value !== undefined) {
      const digits = String(value).replace('tag:', '');
      this.parameter('sessionId', [rawInput[0] ? `tag:${digits}` : digits]);
    }
    return this;
  }

  taggedFlowControl(groupTag: bigint | number | null, minGroupSize: number | null, timeout: string | null): this {
    checkArgument('groupTag', groupTag, TAG_OR_NULL);
    checkFlowControlArguments(minGroupSize, timeout);
    const group = groupTag === null && minGroupSize === null ? '' : `,g:${groupTag ?? ''}`;
    const size = minGroupSize === null ? '' : `/${minGroupSize}`;
    this.parameter('flowControl', [`tagged${group}${size}${timeout === null ? '' : `,t:${timeout}`}`]);
    return this;
  }

  minFlowControl(minGroupSize: number | null, timeout: string | null): this {
    checkFlowControlArguments(minGroupSize, timeout);
    const size = minGroupSize === null ? '' : `,g:/${minGroupSize}`;
    this.parameter('flowControl', [`min${size}${timeout === null ? '' : `,t:${timeout}`}`]);
    return this;
  }

  initialPosition(position: number, initialTermId: number, termLength: number): this {
    checkInitialPosition(position, initialTermId, termLength);
    checkTermLength(termLength);
    if (!(position >= 0 && position % FRAME_ALIGNMENT === 0)) {
      throw invalidArgument(
        withFields`initial position must be a multiple of ${FRAME_ALIGNMENT}: position=${position}`,
      );
    }
    this.parameter('initialTermId', [initialTermId]);
    this.parameter('termId', [computeTermIdFromPosition(position, termLength, initialTermId)]);
    this.parameter('termOffset', [computeTermOffsetFromPosition(position, termLength)]);
    this.parameter('termLength', [termLength]);
    return this;
  }

  clear(): this {
    this.#prefix = '';
    this.#media = undefined;
    this.#isSessionIdTagged = false;
    this.#values.clear();
    return this;
  }

  validate(): this {
    const media = checkedMedia(this.#media);
    if (media === UDP_MEDIA && !this.#values.has('endpoint') && !this.#values.has('controlEndpoint')) {
      throw invalidArgument(withFields`UDP channels must have endpoint or control: uri=${this.build()}`);
    }
    checkStartPosition(Object.fromEntries(this.#values) as ChannelParams);
    return this;
  }

  build(): string {
    return formatUri(this.#prefix, checkedMedia(this.#media), this.#values);
  }

  toString(): string {
    return this.build();
  }
}

for (const key of URI_PARAMETER_KEYS) {
  if (!(key in Builder.prototype)) {
    Object.defineProperty(Builder.prototype, key, {
      value(this: Builder, ...rawInput: unknown[]) {
        return this.parameter(key, rawInput);
      },
    });
  }
}

/**
 * Creates channel URIs step by step. Each parameter has a method, which returns the value if called without an
 * argument. Pass a value to set the parameter, null to remove it, or a ChannelUri to copy the value from that URI. The
 * order of the parameters in the URI is fixed.
 *
 * @source aeron-client/ChannelUriStringBuilder
 */
export interface ChannelUriStringBuilder extends Omit<ParameterMethods<ChannelUriStringBuilder>, 'tags'> {
  /** Returns the prefix: `aeron-spy`, or an empty string. */
  prefix(): string;
  /**
   * Sets the prefix.
   *
   * @param prefix the new prefix, or null to remove it.
   * @throws AeronError INVALID_ARGUMENT unless the prefix is `aeron-spy` or empty.
   */
  prefix(prefix: string | ChannelUri | null): this;
  /** Returns the media: `udp` or `ipc`, or undefined if it is not set. */
  media(): string | undefined;
  /** Sets the media. @throws AeronError INVALID_ARGUMENT unless the media is `udp` or `ipc`. */
  media(media: string | ChannelUri): this;
  /**
   * Returns the tags as `<channel>[,<entity>]`. The first tag identifies the channel, and the second identifies the
   * publication or subscription. Both are 64-bit numbers.
   */
  tags(): string | undefined;
  /** Sets both tags. @param tags null removes them. */
  tags(tags: string | ChannelUri | null | undefined): this;
  /** Sets each tag. @throws AeronError INVALID_ARGUMENT for an entity tag without a channel tag. */
  tags(channelTag: bigint | number | null, entityTag: bigint | number | null): this;
  /** Uses the session id of the publication with this tag. */
  taggedSessionId(tag: bigint | number | null): this;
  /** Whether `session-id` holds the tag of another publication (`tag:N`) instead of a session id. */
  isSessionIdTagged(): boolean;
  /** Sets whether `session-id` holds the tag of another publication (`tag:N`) instead of a session id. */
  isSessionIdTagged(isTagged: boolean): this;
  /**
   * Sets `fc=tagged`: the slowest receiver with `groupTag` limits the sender. The publication is connected if there are
   * `minGroupSize` such receivers. If an argument is null, the driver uses its own setting for that value.
   *
   * @param timeout a duration such as `5s`, or null.
   */
  taggedFlowControl(groupTag: bigint | number | null, minGroupSize: number | null, timeout: string | null): this;
  /**
   * Sets `fc=min`: the slowest receiver limits the sender. The publication is connected if there are `minGroupSize`
   * receivers.
   *
   * @param timeout such as `5s`, or null.
   */
  minFlowControl(minGroupSize: number | null, timeout: string | null): this;
  /** Makes a publication start at `position`. */
  initialPosition(position: number, initialTermId: number, termLength: number): this;
  /** Removes the prefix, the media and all parameters. */
  clear(): this;
  /** Checks the parameters. @throws AeronError INVALID_ARGUMENT if they contradict each other. */
  validate(): this;
  /** Returns the URI. @throws AeronError INVALID_ARGUMENT if the media has not been set. */
  build(): string;
  toString(): string;
}

/** The constructor of the channel URI builder. The interface of the same name documents its methods. */
export const ChannelUriStringBuilder = Builder as unknown as {
  /** Creates a builder. If `initial` is given, the builder starts with the values of that URI. */
  new (initial?: string | ChannelUri): ChannelUriStringBuilder;
};

function accepted<K extends UriParameterKey>(key: K, rawInput: UriParameterInput<K>): UriParameterValue<K> {
  const problem = parameterProblem(key, rawInput);
  if (problem !== undefined) {
    throw invalidArgument(problem);
  }
  return parameterKind(key).accept(rawInput) as UriParameterValue<K>;
}

function formatUri(prefix: string, media: string, values: ReadonlyMap<UriParameterKey, unknown>): string {
  const texts = URI_PARAMETER_KEYS.filter((key) => values.has(key)).map(
    (key) => `${URI_PARAMETERS[key].name}=${parameterKind(key).format(values.get(key) as never)}`,
  );
  const query = texts.length === 0 ? '' : `?${texts.join('|')}`;
  return `${prefix === '' ? '' : `${prefix}:`}aeron:${media}${query}`;
}

function checkStartPosition(params: ChannelParams): void {
  const problem = startPositionProblem(params);
  if (problem !== undefined) {
    throw invalidArgument(problem);
  }
}

function checkedMedia(media: string | undefined): string {
  if (media !== UDP_MEDIA && media !== IPC_MEDIA) {
    throw invalidArgument(withFields`media must be udp or ipc: media=${media}`);
  }
  return media;
}

function checkedPrefix(prefix: string): string {
  if (prefix !== '' && prefix !== SPY_QUALIFIER) {
    throw invalidArgument(withFields`prefix must be ${SPY_QUALIFIER} or empty: prefix=${prefix}`);
  }
  return prefix;
}

function invalidArgument(message: MessageText): AeronError {
  return new AeronError('INVALID_ARGUMENT', message);
}

// Reads the parameters of a channel URI as typed values and checks their bounds. These functions have no side effects.

/** The typed parameters of a URI, keyed by option name (`termLength`) instead of URI name (`term-length`). */
export type ChannelParams = { readonly [K in UriParameterKey]?: UriParameterValue<K> };

/**
 * Reads one parameter.
 *
 * @returns undefined when the URI does not contain it.
 * @throws AeronError INVALID_URI with the parameter, its value and the URI.
 */
export function uriParameter<K extends UriParameterKey>(uri: ChannelUri, key: K): UriParameterValue<K> | undefined {
  const { name } = URI_PARAMETERS[key];
  const text = uri.get(name);
  return text === undefined ? undefined : requireValid(uri, name, text, parameterKind(key).parse(text));
}

/** Keys of the parameters that are `true` or `false`. */
type FlagKey = { [K in UriParameterKey]: UriParameterValue<K> extends boolean ? K : never }[UriParameterKey];

/** Reads a boolean parameter as media drivers do: only the exact string `true` is true. */
export function uriFlag(uri: ChannelUri, key: FlagKey, defaultValue: boolean): boolean {
  const text = uri.get(URI_PARAMETERS[key].name);
  return text === undefined ? defaultValue : text === 'true';
}

const TAG_PARSER = int64();

/**
 * Reads the channel tag or the entity tag from the parameter `tags`.
 *
 * @returns undefined when the URI does not contain that tag.
 * @throws AeronError INVALID_URI unless the tag is a 64-bit number.
 */
export function uriTag(uri: ChannelUri, owner: 'channel' | 'entity'): bigint | undefined {
  const text = owner === 'channel' ? uri.channelTag : uri.entityTag;
  return text === undefined ? undefined : requireValid(uri, `${owner} tag`, text, TAG_PARSER.parse(text));
}

/**
 * Checks a value that does not come from a URI, such as a setting or a field of a frame.
 *
 * @returns an error message that includes the parameter's name and value, or undefined if the value is valid.
 */
export function parameterProblem<K extends UriParameterKey>(key: K, value: UriParameterInput<K>): string | undefined {
  const accepted = parameterKind(key).accept(value);
  return accepted instanceof ParameterProblem ? problemText(URI_PARAMETERS[key].name, value, accepted) : undefined;
}

/**
 * Ignores unknown parameters. @throws AeronError INVALID_URI for the first value that is malformed or out of bounds.
 */
export function parseParams(uri: ChannelUri): ChannelParams {
  const params: Partial<Record<UriParameterKey, unknown>> = {};
  for (const key of URI_PARAMETER_KEYS) {
    const value = uriParameter(uri, key);
    if (value !== undefined) {
      params[key] = value;
    }
  }
  return params as ChannelParams;
}

type StartPositionKey = 'initialTermId' | 'termId' | 'termOffset' | 'termLength';
type StartPositionParams = { readonly [K in StartPositionKey]?: number | undefined };

/**
 * Checks `init-term-id`, `term-id` and `term-offset`, which define where a stream starts. Either all three or none must
 * be given.
 *
 * @returns an error message, or undefined if they are valid.
 */
export function startPositionProblem(start: StartPositionParams): MessageText | undefined {
  const { initialTermId, termId, termOffset, termLength } = start;
  if (initialTermId === undefined && termId === undefined && termOffset === undefined) {
    return undefined;
  }
  if (initialTermId === undefined || termId === undefined || termOffset === undefined) {
    return 'params must be used as a complete set: init-term-id term-id term-offset';
  }
  // Term ids wrap around, so compare them by their int32 difference.
  if (((termId - initialTermId) | 0) < 0) {
    return withFields`term-id=${termId} must not be before init-term-id=${initialTermId}`;
  }
  return termLength !== undefined && termOffset > termLength
    ? withFields`term-offset=${termOffset} must not exceed term-length=${termLength}`
    : undefined;
}

function requireValid<V>(uri: ChannelUri, name: string, text: string, value: V | ParameterProblem): V {
  if (value instanceof ParameterProblem) {
    throw invalidUri(uri.toString(), problemText(name, text, value));
  }
  return value;
}

function problemText(name: string, value: unknown, problem: ParameterProblem): string {
  return `invalid ${name}=${String(value)}, ${problem.text}`;
}
