// SPDX-License-Identifier: Apache-2.0
import { publicDeclarations } from '../calls/public-calls.ts';
import { RECORDING_ROWS, REPLAY_ROWS } from './archive-rows.ts';
import { SERVICE_ROWS, TOPIC_ROWS } from './cluster-rows.ts';
import { STREAM_ROWS, SUBJECT_ROWS } from './stream-rows.ts';
import { TABLE, WITHOUT_ROW } from './table.ts';

const IS_LONG_LIVED = /^ {4}(close\(|\[Symbol\.(dispose|asyncDispose|asyncIterator)\])/m;

it('each public type that can be closed or iterated has a row, or a reason why not', () => {
  const types = publicDeclarations()
    .filter((text) => IS_LONG_LIVED.test(text))
    .flatMap((text) => /^export (?:abstract )?(?:class|interface) (\w+)/.exec(text)?.[1] ?? []);
  const listed = [...Object.values(TABLE).flatMap(({ holds }) => holds), ...Object.keys(WITHOUT_ROW)];
  expect(listed.sort()).toEqual([...new Set(types)].sort());
});

it('each row has its programs', () => {
  const rows = { ...STREAM_ROWS, ...SUBJECT_ROWS, ...RECORDING_ROWS, ...REPLAY_ROWS, ...SERVICE_ROWS, ...TOPIC_ROWS };
  expect(Object.keys(rows).sort()).toEqual(Object.keys(TABLE).sort());
});
