// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { PagePrefaulter } from './replay-session.ts';

const TERM_LENGTH = 256 * 1024;
const LOG_FILE = '/replay.logbuffer';
const TERM_OFFSET = 96;
/** In the last of the three terms of the file. */
const START = 5 * TERM_LENGTH + TERM_OFFSET;
const REST_OF_TERM = TERM_LENGTH - TERM_OFFSET;

/** The file is filled with ones, so that each write shows. */
function setUp() {
  const { files } = new SimulatedWorld(1).platform('archive');
  files.write(LOG_FILE, new Uint8Array(3 * TERM_LENGTH + 4096).fill(1));
  const file = files.open(LOG_FILE, 'read-write');
  jest.spyOn(files, 'open').mockReturnValueOnce(file);
  const pages = new PagePrefaulter(files, LOG_FILE, TERM_LENGTH, START);
  const prefault = (position: number) => pages.prefault(AtomicBuffer.allocate(TERM_LENGTH), position, REST_OF_TERM);
  return { files, file, prefault };
}

describe('the fresh pages of a replay', () => {
  it('are written exactly where the next block goes', () => {
    const { files, prefault } = setUp();
    prefault(START);
    const content = files.read(LOG_FILE);
    expect([content.indexOf(0), content.lastIndexOf(0) + 1]).toEqual([2 * TERM_LENGTH + TERM_OFFSET, 3 * TERM_LENGTH]);
  });

  it('are not written once the log reuses its terms', () => {
    const { files, prefault } = setUp();
    prefault(START + 3 * TERM_LENGTH);
    expect(files.read(LOG_FILE).indexOf(0)).toBe(-1);
  });

  it('are not written to a newer log with the same name', () => {
    const { files, prefault } = setUp();
    files.deleteFile(LOG_FILE);
    files.write(LOG_FILE, Uint8Array.of(2));
    prefault(START);
    expect(files.read(LOG_FILE)).toHaveLength(1);
  });

  it('are left to page faults after the first failure', () => {
    const { file, prefault } = setUp();
    const write = jest.spyOn(file, 'write').mockImplementation(() => {
      throw new Error('EINVAL');
    });
    prefault(START);
    prefault(START + TERM_LENGTH);
    expect(write).toHaveBeenCalledTimes(1);
  });
});
