// SPDX-License-Identifier: Apache-2.0
/** Validators for single settings. Each returns an error message, or undefined for a valid value. Pure functions. */

import { ParameterProblem, URI_PARAMETERS } from '@aeron/codecs/internal';
import { formatSize, INT32_MAX, isPowerOfTwo, PORT_MAX } from '@aeron/core/internal';

/** Returns the name and the bounds of the URI parameter that overrides an integer setting, from `URI_PARAMETERS`. */
export function integerParameter(key: 'maxResend' | 'ttl') {
  const { name, kind } = URI_PARAMETERS[key];
  const { min = 0, max = INT32_MAX } = kind.bounds ?? {};
  return { uriParameter: name, min, max };
}

/** Like `integerParameter`, for lengths in bytes. */
export function sizeParameter(key: 'termLength' | 'mtu' | 'socketRcvbufLength' | 'socketSndbufLength') {
  const { name, kind } = URI_PARAMETERS[key];
  const { min = 0, max = INT32_MAX } = kind.bounds ?? {};
  const check = (length: number): string | undefined => {
    const accepted = kind.accept(length);
    return accepted instanceof ParameterProblem ? accepted.text : undefined;
  };
  return { uriParameter: name, ...(min > 0 && { min: formatSize(min) }), max: formatSize(max), check };
}

export function powerOfTwoProblem(value: number): string | undefined {
  return isPowerOfTwo(value) ? undefined : 'must be a power of two';
}

/** Checks the length of a ring or broadcast buffer, which must be a power of two plus the buffer's trailer. */
export function powerOfTwoPlusTrailerCheck(trailerLength: number): (value: number) => string | undefined {
  return (value) =>
    isPowerOfTwo(value - trailerLength) ? undefined : `must be a power of two plus a trailer of ${trailerLength} bytes`;
}

/** Checks a hexadecimal group tag. An empty string means no tag. */
export function groupTagProblem(value: string): string | undefined {
  return value === '' || /^[0-9a-f]{16}$/i.test(value) ? undefined : 'must be 16 hexadecimal digits';
}

/** Checks a port range of the form `low high`. An empty string or `0 0` means no range. */
export function portRangeProblem(value: string): string | undefined {
  if (value === '') {
    return undefined;
  }
  const match = /^(\d+) +(\d+)$/.exec(value);
  if (match === null) {
    return 'must be two ports, for example 20700 20800';
  }
  const low = Number(match[1]);
  const high = Number(match[2]);
  if (low > PORT_MAX || high > PORT_MAX) {
    return `ports must be at most ${PORT_MAX}`;
  }
  return low <= high ? undefined : 'the first port must not be greater than the last';
}

/** Checks an address of the form `host:port` or `[ip6]:port`. */
export function hostAndPortProblem(value: string): string | undefined {
  const port = /^(?:[^:[\]]*|\[[:0-9a-f.]*(?:%[\w.~-]*)?\]):(\d+)$/i.exec(value)?.[1];
  return port !== undefined && Number(port) <= PORT_MAX ? undefined : 'must have the format host:port';
}
