// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer, SCHEMA_ID_OFFSET } from '@aeron/core/internal';
import { MarkFileHeaderFlyweight } from '../archive/generated/index.ts';
import { composeVersion } from '../base/semantic-version.ts';
import { markHeaderProblem, wrapMarkHeader } from './mark-header.ts';

const HEADER_LENGTH = 8;
const OWN_VERSION = composeVersion(3, 1, 0);

function read(version: number, skippedLength: number) {
  const file = AtomicBuffer.allocate(1024);
  Object.assign(new MarkFileHeaderFlyweight().wrapAndApplyHeader(file, 0), { version, pid: 4711 });
  const seen = new AtomicBuffer(file.bytes.slice(skippedLength));
  return wrapMarkHeader(new MarkFileHeaderFlyweight(), file.getUint16(SCHEMA_ID_OFFSET), seen);
}

it.each([0, HEADER_LENGTH])('reads a mark file with and without a message header: skippedLength=%i', (length) => {
  const header = read(OWN_VERSION, length);
  expect([header.pid, markHeaderProblem(header, OWN_VERSION)]).toEqual([4711, undefined]);
});

it('names both versions for a mark file of a later major version', () => {
  expect(String(markHeaderProblem(read(composeVersion(4, 0, 0), 0), OWN_VERSION))).toBe(
    'version=4.0.0 supported=3.1.0',
  );
});
