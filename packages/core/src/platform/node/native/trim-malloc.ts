// SPDX-License-Identifier: Apache-2.0
import { bindKoffi, type Koffi, lazyBinding } from './bind-koffi.ts';

const mallocTrim = lazyBinding(() =>
  process.platform === 'linux'
    ? bindKoffi((koffi: Koffi<number>) => koffi.load(null).func('int malloc_trim(size_t)'))
    : new Error('only glibc has malloc_trim'),
);

/** Makes glibc return the free pages of its heaps to the system. With another C library, it does nothing. */
export function trimMalloc(): void {
  const trim = mallocTrim();
  if (typeof trim === 'function') {
    trim(0);
  }
}
