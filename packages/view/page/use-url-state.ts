// SPDX-License-Identifier: Apache-2.0
/** State that is kept in the fragment of the URL, so that it survives a reload and can be bookmarked. */
import { useEffect, useState } from 'preact/hooks';

/** The empty string is the default value, and does not appear in the URL. With `pushState`, Back undoes a change. */
export function useUrlState(
  name: string,
  method: 'pushState' | 'replaceState' = 'replaceState',
): [string, (value: string) => void] {
  const [value, setValue] = useState(() => readFragment().get(name) ?? '');
  useEffect(() => {
    const restore = (): void => setValue(readFragment().get(name) ?? '');
    addEventListener('popstate', restore);
    return () => removeEventListener('popstate', restore);
  }, [name]);
  const change = (next: string): void => {
    setValue(next);
    const fragment = readFragment();
    if (next === '') {
      fragment.delete(name);
    } else {
      fragment.set(name, next);
    }
    history[next === value ? 'replaceState' : method](null, '', `#${fragment}`);
  };
  return [value, change];
}

function readFragment(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1));
}
