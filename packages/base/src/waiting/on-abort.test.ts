// SPDX-License-Identifier: Apache-2.0
import { getEventListeners } from 'node:events';
import { onAbort } from './on-abort.ts';

it('all calls share one listener, which is removed with the last call', () => {
  const { signal } = new AbortController();
  const removers = Array.from({ length: 100 }, () => onAbort(signal, () => undefined));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  removers.forEach((remove) => void remove());
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

it('an abort calls the remaining listeners in order, and none that is added later', () => {
  const controller = new AbortController();
  const calls: string[] = [];
  const add = (name: string): (() => void) => onAbort(controller.signal, () => calls.push(name));
  add('removed before')();
  add('first');
  onAbort(controller.signal, () => {
    remove();
    add('late');
  });
  const remove = add('removed by another listener');
  add('last');
  controller.abort();
  expect(calls).toEqual(['first', 'last']);
});
