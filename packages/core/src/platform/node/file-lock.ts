// SPDX-License-Identifier: Apache-2.0
/** Advisory file locks through flock(2), for which Node has no API. */
import { bindKoffi, type Koffi, lazyBinding } from './native/bind-koffi.ts';
import { win32 } from './native/win32.ts';

const LOCK_EXCLUSIVE = 2;
const LOCK_NON_BLOCKING = 4;

type Lock = (descriptor: number) => 'locked' | 'busy' | 'unsupported';

const lockFunction = lazyBinding(load);

export function tryLock(descriptor: number): ReturnType<Lock> {
  return lockFunction()(descriptor);
}

function load(): Lock {
  const calls = process.platform === 'win32' ? win32() : bindKoffi(bind);
  return calls instanceof Error ? () => 'unsupported' : calls.tryLock;
}

function bind(koffi: Koffi): { readonly tryLock: Lock } {
  const flock = koffi.load(null).func('int flock(int, int)');
  const { EWOULDBLOCK, EAGAIN } = koffi.os.errno;
  const tryLock: Lock = (descriptor) => {
    if (flock(descriptor, LOCK_EXCLUSIVE | LOCK_NON_BLOCKING) === 0) {
      return 'locked';
    }
    const errno = koffi.errno();
    return errno === EWOULDBLOCK || errno === EAGAIN ? 'busy' : 'unsupported';
  };
  return { tryLock };
}
