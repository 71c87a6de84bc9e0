// SPDX-License-Identifier: Apache-2.0
/** Identifies the current boot of the machine. */

import { bindKoffi, type Koffi, lazyBinding } from './native/bind-koffi.ts';
import { readSystemFile } from './system-file.ts';

/** Enough bytes for a UUID string and its terminating NUL. */
const TEXT_LENGTH = 64;

const boundSysctl = lazyBinding(() =>
  process.platform === 'darwin'
    ? bindKoffi((koffi: Koffi<number>) =>
        koffi.load(null).func('int sysctlbyname(const char *, void *, void *, void *, size_t)'),
      )
    : new Error('only macOS has kern.bootsessionuuid'),
);

/** Implements `Host.bootId`, on Linux and macOS. */
export function bootId(): string | undefined {
  const sysctl = boundSysctl();
  if (typeof sysctl === 'function') {
    const text = Buffer.alloc(TEXT_LENGTH);
    const status = sysctl('kern.bootsessionuuid', text, BigUint64Array.of(BigInt(TEXT_LENGTH - 1)), null, 0);
    return status === 0 && text[0] !== 0 ? text.toString('latin1', 0, text.indexOf(0)) : undefined;
  }
  return readSystemFile('/proc/sys/kernel/random/boot_id')?.trim();
}
