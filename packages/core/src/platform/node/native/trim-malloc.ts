// SPDX-License-Identifier: Apache-2.0
import { bindKoffi, lazyBinding } from './bind-koffi.ts';

interface Koffi {
  load(path: null): { func(definition: string): (padLength: number) => number };
}

const mallocTrim = lazyBinding(() =>
  process.platform === 'linux'
    ? bindKoffi((koffi: Koffi) => koffi.load(null).func('int malloc_trim(size_t)'))
    : new Error('only glibc has malloc_trim'),
);

/** Makes glibc return the free pages of its heaps to the system. With another C library, it does nothing. */
export function trimMalloc(): void {
  const trim = mallocTrim();
  if (typeof trim === 'function') {
    trim(0);
  }
}
