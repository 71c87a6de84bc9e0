// SPDX-License-Identifier: Apache-2.0
/**
 * Prints the frames of a segment file of an archive (`<recording>-<position>.rec`).
 *
 * @source aeron-samples/SegmentInspector
 */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseOptions } from './options/parse-options.ts';
import { runProgram } from './support/program.ts';

const HEADER_LENGTH = 32;
const FRAME_ALIGNMENT = 32;
const PADDING_TYPE = 0;
const SEGMENT_NAME = /^(\d+)-(\d+)\.rec$/;
/** Offsets in the header of a frame. */
const FLAGS = 5;
const TYPE = 6;
const TERM_OFFSET = 8;
const SESSION_ID = 12;
const STREAM_ID = 16;
const TERM_ID = 20;

await runProgram('segment-inspector', async () => {
  const { operands } = parseOptions({
    name: 'segment-inspector',
    description: 'Prints the frames of a segment file of an archive.',
    options: [],
    operand: { usage: '<file...>', doc: 'segment files' },
  });
  for (const file of operands) {
    const name = SEGMENT_NAME.exec(basename(file));
    if (name === null) {
      throw new Error(`not the name of a segment file: ${file}`);
    }
    console.log(`Recording ${name[1]}, positions from ${name[2]}`);
    printFrames(readFileSync(file), Number(name[2]));
  }
});

function printFrames(segment: Buffer, basePosition: number): void {
  let offset = firstFrame(segment);
  while (offset + HEADER_LENGTH <= segment.length) {
    const frameLength = segment.readInt32LE(offset);
    if (frameLength < HEADER_LENGTH) {
      break; // nothing was written here
    }
    const header = segment.subarray(offset, offset + HEADER_LENGTH);
    const kind = header.readUInt16LE(TYPE) === PADDING_TYPE ? 'padding' : 'data';
    console.log(
      `position=${basePosition + offset} ${kind} frameLength=${frameLength} flags=${header.readUInt8(FLAGS).toString(2)} ` +
        `termId=${header.readInt32LE(TERM_ID)} termOffset=${header.readInt32LE(TERM_OFFSET)} ` +
        `sessionId=${header.readInt32LE(SESSION_ID)} streamId=${header.readInt32LE(STREAM_ID)}`,
    );
    offset += Math.ceil(frameLength / FRAME_ALIGNMENT) * FRAME_ALIGNMENT;
  }
}

/** A recording that was joined late starts inside its first segment. */
function firstFrame(segment: Buffer): number {
  let offset = 0;
  while (offset + HEADER_LENGTH <= segment.length && segment.readInt32LE(offset) === 0) {
    offset += FRAME_ALIGNMENT;
  }
  return offset;
}
