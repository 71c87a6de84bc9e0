// SPDX-License-Identifier: Apache-2.0
/** Simulated loss: its settings, and the generators that they configure. */

import { FRAME_HEADER_TYPE_OFFSET } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  decimal,
  integer,
  type SettingsConfig,
  settingsTable,
  text,
  withFields,
} from '@aeron/core/internal';
import {
  type EndpointLoss,
  FixedLossGenerator,
  type LossGenerator,
  MultiGapLossGenerator,
  RANDOM_SEED,
  RandomLossGenerator,
} from '../strategies/loss-generator.ts';
import type { socketSettings } from './socket-settings.ts';

// Defines a setting for a simulated loss rate.

const rate = (property: string, what: string) =>
  decimal({
    property,
    default: 0,
    min: 0,
    max: 1,
    doc: `For tests, drops this fraction of ${what}.`,
  });

const seed = (property: string) =>
  integer({
    property,
    default: -1,
    doc: 'Seed for that loss, or -1 for a random one.',
  });

export const lossSettings = settingsTable(
  {
    debugSendDataLossRate: rate('aeron.debug.send.data.loss.rate', 'sent data'),
    debugSendDataLossSeed: seed('aeron.debug.send.data.loss.seed'),
    debugSendControlLossRate: rate('aeron.debug.send.control.loss.rate', 'control frames to senders'),
    debugSendControlLossSeed: seed('aeron.debug.send.control.loss.seed'),
    debugReceiveDataLossRate: rate('aeron.debug.receive.data.loss.rate', 'received data'),
    debugReceiveDataLossSeed: seed('aeron.debug.receive.data.loss.seed'),
    debugReceiveControlLossRate: rate('aeron.debug.receive.control.loss.rate', 'control frames from receivers'),
    debugReceiveControlLossSeed: seed('aeron.debug.receive.control.loss.seed'),
    lossArgs: text({
      property: 'aeron.udp.channel.transport.bindings.loss.args',
      doc: 'Arguments for the interceptor `loss`: `rate=<0..1>|seed=<n>|recv-msg-mask=<bit per frame type>`.',
    }),
    fixedLossArgs: text({
      property: 'aeron.udp.channel.transport.bindings.fixed.loss.args',
      doc: 'Arguments for the interceptor `fixed-loss`: `term-id=<n>|term-offset=<n>|length=<n>`.',
    }),
    multiGapLossArgs: text({
      property: 'aeron.udp.channel.transport.bindings.multi.gap.loss.args',
      doc: 'Arguments for the interceptor `multi-gap-loss`: `term-id=<n>|gap-radix=<n>|gap-length=<n>|total-gaps=<n>`.',
    }),
  },
  'Simulated loss',
);

// Creates the loss generators that the settings configure: the random loss of debug endpoints, and the listed
// interceptors. Each endpoint has its own generators, so that the streams of one endpoint do not affect the losses of
// another.
//
// sender: data out, control in receiver: data in, control out
//
// @source aeron-driver/ext.DebugSendChannelEndpoint, aeron-driver/ext.DebugReceiveChannelEndpoint

/** The settings that configure loss. */
export type LossConfig = SettingsConfig<typeof lossSettings> &
  Pick<
    SettingsConfig<typeof socketSettings>,
    'sendChannelEndpointSupplier' | 'receiveChannelEndpointSupplier' | 'outgoingInterceptors' | 'incomingInterceptors'
  >;

/** Creates the loss generators of one endpoint. */
export type EndpointLossSupplier = () => EndpointLoss;

type RandomInt32 = () => number;

/** Validates the settings that configure loss. @returns the problem, if there is one. */
export function lossProblem(config: LossConfig): string | undefined {
  try {
    createLossSupplier(config, 'Send', () => 0)?.();
    createLossSupplier(config, 'Receive', () => 0)?.();
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** The simulated loss in one direction: incoming or outgoing. */
interface DirectionLoss {
  readonly names: readonly string[];
  /** Loss rate of the debug endpoint. */
  readonly rate: number;
  readonly seed: number;
}

/** Returns the loss supplier for the endpoints of one side, if loss is configured. @throws ConfigurationError. */
export function createLossSupplier(
  config: LossConfig,
  side: 'Send' | 'Receive',
  randomInt32: RandomInt32,
): EndpointLossSupplier | undefined {
  const isSender = side === 'Send';
  const isDebug = (isSender ? config.sendChannelEndpointSupplier : config.receiveChannelEndpointSupplier) === 'debug';
  const lossOf = (frames: 'Data' | 'Control', isOutgoing: boolean): DirectionLoss => ({
    names: isOutgoing ? config.outgoingInterceptors : config.incomingInterceptors,
    rate: isDebug ? config[`debug${side}${frames}LossRate`] : 0,
    seed: config[`debug${side}${frames}LossSeed`],
  });
  const [data, control] = [lossOf('Data', isSender), lossOf('Control', !isSender)];
  if ([data, control].every(({ names, rate }) => names.length === 0 && rate === 0)) {
    return undefined;
  }
  return () => ({
    data: createCombinedGenerator(config, data, randomInt32),
    control: createCombinedGenerator(config, control, randomInt32),
  });
}

function createCombinedGenerator(
  config: LossConfig,
  { names, rate, seed }: DirectionLoss,
  randomInt32: RandomInt32,
): LossGenerator | undefined {
  const lossGenerators = names.map((name) => createInterceptor(name, config, randomInt32));
  if (rate > 0) {
    lossGenerators.push(new RandomLossGenerator(rate, seed === RANDOM_SEED ? randomInt32() : seed));
  }
  const [first] = lossGenerators;
  return lossGenerators.length <= 1 ? first : anyOf(lossGenerators);
}

function createInterceptor(name: string, config: LossConfig, randomInt32: RandomInt32): LossGenerator {
  // The C driver also accepts the name of the function that loads an interceptor.
  switch (/^aeron_udp_channel_interceptor_(\w+)_load$/.exec(name)?.[1]?.replaceAll('_', '-') ?? name) {
    case 'loss': {
      const values = parseArgs(name, config.lossArgs, ['rate', 'seed', 'recv-msg-mask']);
      const random = new RandomLossGenerator(values.get('rate') ?? 0, values.get('seed') ?? randomInt32());
      const mask = values.get('recv-msg-mask');
      return mask === undefined ? random : masked(random, mask);
    }
    case 'fixed-loss': {
      const keys = ['term-id', 'term-offset', 'length'] as const;
      return new FixedLossGenerator(...requireArgs(name, parseArgs(name, config.fixedLossArgs, keys), keys));
    }
    case 'multi-gap-loss': {
      const keys = ['term-id', 'gap-radix', 'gap-length', 'total-gaps'] as const;
      return new MultiGapLossGenerator(...requireArgs(name, parseArgs(name, config.multiGapLossArgs, keys), keys));
    }
    default:
      throw new ConfigurationError(
        withFields`unknown interceptor: name=${name} (loss, fixed-loss or multi-gap-loss is expected)`,
      );
  }
}

/** Drops a datagram if any of its generators does. Every generator sees every datagram. */
function anyOf(generators: readonly LossGenerator[]): LossGenerator {
  return {
    shouldDropFrame(buffer, offset, length, address, port) {
      let isLost = false;
      for (const generator of generators) {
        isLost = generator.shouldDropFrame(buffer, offset, length, address, port) || isLost;
      }
      return isLost;
    },
  };
}

/** Drops only frames whose type is set in a bit mask. */
function masked(generator: RandomLossGenerator, mask: number): LossGenerator {
  return {
    shouldDropFrame(buffer, offset) {
      const type = buffer.getUint16(offset + FRAME_HEADER_TYPE_OFFSET);
      return type < 32 && (mask & (1 << type)) !== 0 && generator.shouldDropFrame();
    },
  };
}

/** Parses `key=value|key=value`. The value of `recv-msg-mask` is hexadecimal. */
function parseArgs(name: string, text: string | undefined, keys: readonly string[]): ReadonlyMap<string, number> {
  const values = new Map<string, number>();
  for (const pair of (text ?? '').split('|').filter((part) => part !== '')) {
    const [key = '', value = ''] = pair.split('=', 2);
    const number = key === 'recv-msg-mask' ? Number.parseInt(value, 16) : Number(value);
    if (!keys.includes(key) || value.trim() === '' || !Number.isFinite(number)) {
      throw new ConfigurationError(
        `invalid arguments of interceptor ${name}: ${pair} (expected name=number, with the names ${keys.join(', ')})`,
      );
    }
    values.set(key, number);
  }
  return values;
}

function requireArgs<const Keys extends readonly string[]>(
  name: string,
  values: ReadonlyMap<string, number>,
  keys: Keys,
): { -readonly [I in keyof Keys]: number } {
  const args = keys.map((key) => {
    const value = values.get(key);
    if (value === undefined) {
      throw new ConfigurationError(`interceptor ${name} is missing an argument: ${key}`);
    }
    return value;
  });
  return args as { -readonly [I in keyof Keys]: number };
}
