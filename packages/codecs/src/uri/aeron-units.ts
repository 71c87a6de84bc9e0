// SPDX-License-Identifier: Apache-2.0
/** Rewrites the durations in a channel URI for Java Aeron, which does not know the units `m`, `h` and `d` (ADR 249). */
import { formatDurationNs, parseDurationNs } from '@aeron/core/internal';
import { URI_PARAMETERS } from './uri-parameters.ts';

const DURATION_PARAMETER_NAMES = Object.values(URI_PARAMETERS).flatMap(({ name, kind }) =>
  kind.name === 'duration' ? [name] : [],
);
const PARAMETER_PATTERN = /([?|])([^=|?]+)=([^|]*)/g;
const UNSUPPORTED_UNIT_PATTERN = /^\d+[mhd]$/i;
const FC_TIMEOUT_PATTERN = /(?<=,t:)[^,]*/g;
const CHANNEL_FIELD_PATTERN = /(channel|destination)$/i;

/** Rewrites durations, such as `linger=1m` to `linger=60s`. The rest of the channel is unchanged. */
function withAeronUnits(channel: string): string {
  return channel.replace(PARAMETER_PATTERN, (parameter, separator: string, name: string, value: string) => {
    if (name === 'fc') {
      return parameter.replace(FC_TIMEOUT_PATTERN, inAeronUnits);
    }
    return DURATION_PARAMETER_NAMES.some((each) => each === name)
      ? `${separator}${name}=${inAeronUnits(value)}`
      : parameter;
  });
}

/** Rewrites a duration in units that Java Aeron accepts. An invalid one is left for the driver to reject. */
function inAeronUnits(duration: string): string {
  const durationNs = UNSUPPORTED_UNIT_PATTERN.test(duration) ? parseDurationNs(duration) : undefined;
  return durationNs === undefined ? duration : formatDurationNs(durationNs);
}

/** Applies `withAeronUnits` to each channel field of a message. @returns `fields` itself if nothing changed. */
export function channelsWithAeronUnits<Fields extends object>(fields: Fields): Fields {
  let result = fields;
  for (const name in fields) {
    const value = fields[name];
    const channel = typeof value === 'string' && CHANNEL_FIELD_PATTERN.test(name) ? withAeronUnits(value) : value;
    if (channel !== value) {
      result = { ...result, [name]: channel };
    }
  }
  return result;
}
