// SPDX-License-Identifier: Apache-2.0
import { cloneMessage } from './clone-message.ts';

it('a waiting message does not change when the service uses its Buffer again', () => {
  const buffer = Buffer.from([1, 2, 3]);
  const copies = [cloneMessage(buffer), cloneMessage(buffer, 1, 1), cloneMessage([buffer])];
  buffer.fill(0);
  expect(copies.map((copy) => [...copy])).toEqual([[1, 2, 3], [2], [1, 2, 3]]);
});
