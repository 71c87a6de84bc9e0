// SPDX-License-Identifier: Apache-2.0

import { type LogBuffers, PublicationLog, packTail } from '@aeron/codecs/internal';
import { appendMessage, claimFrame, locateTail } from '@aeron/codecs/testing/append';
import { createLog } from '@aeron/codecs/testing/test-log';
import { AtomicBuffer, formatLongDate } from '@aeron/core/internal';
import { ipcLogParameters } from '../conductor/log-parameters.ts';
import { DEFAULT_PUBLICATION_PARAMS, TERM_LENGTH } from '../testing/ipc-log.ts';
import { ToolHarness } from '../testing/tool-harness.ts';
import { bodyText, framesOf, type InspectOptions, inspectLog } from './log-inspector.ts';

const PATH = '/tmp/5.logbuffer';
const RULE = '='.repeat(70);
const STREAM = {
  registrationId: 5,
  sessionId: -2,
  streamId: 1001,
  isExclusive: false,
  params: DEFAULT_PUBLICATION_PARAMS,
};
const OPTIONS: InspectOptions = {
  path: PATH,
  dumpLimit: 8,
  format: 'hex',
  skipDefaultHeader: false,
  scanOverZeroes: false,
  isTerminal: false,
};

function harnessWithLog(...messages: string[]): { harness: ToolHarness; log: LogBuffers; publication: PublicationLog } {
  const harness = new ToolHarness();
  harness.platform.files.createDirectories('/tmp');
  const start = { initialTermId: 7, termId: 7, termOffset: 0 };
  const log = createLog(harness.platform.mapper, PATH, ipcLogParameters({ ...STREAM, start }, 4096));
  const publication = new PublicationLog(log);
  for (const message of messages) {
    locateTail(publication);
    appendMessage(publication, Buffer.from(message, 'latin1'), 0, message.length, undefined);
  }
  return { harness, log, publication };
}

const inspect = async (harness: ToolHarness, changes: Partial<InspectOptions> = {}, json = false) =>
  (await harness.textOf(inspectLog(harness.context({ json }), { ...OPTIONS, ...changes }))).split('\n');

const header = (frameLength: number, termOffset: number) =>
  `${termOffset}: DATA Header{frame-length=${frameLength} version=0 flags=11000000 type=1 term-offset=${termOffset} ` +
  'session-id=-2 stream-id=1001 term-id=7 reserved-value=0}';
const nothing = (offset: number) =>
  `${offset}: DATA Header{frame-length=0 version=0 flags=00000000 type=0 term-offset=0 session-id=0 stream-id=0 ` +
  'term-id=0 reserved-value=0}';

describe('log-inspector', () => {
  it('prints metadata, tails and every frame in the format of Aeron', async () => {
    const { harness } = harnessWithLog('ABC', 'a longer message');
    expect(await inspect(harness)).toEqual([
      RULE,
      `${formatLongDate(harness.platform.clock.epochMs())} Inspection dump for ${PATH}`,
      RULE,
      '   Is connected: false',
      'Initial term id: 7',
      '     Term count: 0',
      '   Active index: 0',
      `    Term length: ${TERM_LENGTH}`,
      '     MTU length: 1408',
      '      Page size: 4096',
      '   EOS position: 9223372036854775807',
      '',
      `default ${header(0, 0).slice(3)}`,
      '',
      `Index 0 Term Meta Data termOffset=128 termId=7 rawTail=${packTail(7, 128)} position=128`,
      `Index 1 Term Meta Data termOffset=0 termId=5 rawTail=${packTail(5, 0)} position=${-2 * TERM_LENGTH}`,
      `Index 2 Term Meta Data termOffset=0 termId=6 rawTail=${packTail(6, 0)} position=${-TERM_LENGTH}`,
      '',
      RULE,
      'Index 0 Term Data',
      '',
      header(35, 0),
      '414243',
      header(48, 64),
      '61206C6F6E676572',
      nothing(128),
      '0000000000000000',
      '',
      RULE,
      'Index 1 Term Data',
      '',
      nothing(0),
      '0000000000000000',
      '',
      RULE,
      'Index 2 Term Data',
      '',
      nothing(0),
      '0000000000000000',
      '',
    ]);
  });

  it('can show characters, and omit the default header', async () => {
    const { harness } = harnessWithLog('ABC\u001b[2J\u00ff');
    const lines = await inspect(harness, { format: 'ascii', skipDefaultHeader: true });
    expect(lines.some((line) => line.startsWith('default'))).toBe(false);
    expect(lines).toContain('ABC\u001b[2J\u0000');
    expect(await inspect(harness, { format: 'ascii', isTerminal: true })).toContain('ABC\\u001b[2J\\u0000');
  });

  it('continues after gaps with --scan-over-zeroes', async () => {
    const { harness, log, publication } = harnessWithLog('A');
    locateTail(publication);
    claimFrame(publication, 40);
    locateTail(publication);
    appendMessage(publication, Buffer.from('B'), 0, 1, undefined);
    const term = log.terms[0] as AtomicBuffer;
    term.setMemory(64, 32, 0); // lost
    expect((await inspect(harness)).includes(header(33, 160))).toBe(false);
    const lines = await inspect(harness, { scanOverZeroes: true });
    const first = lines.indexOf(header(33, 0));
    expect(lines.slice(first, first + 7)).toEqual([
      header(33, 0),
      '41',
      nothing(64),
      nothing(96),
      nothing(128),
      header(33, 160),
      '42',
    ]);
    expect(lines.includes(nothing(TERM_LENGTH - 32))).toBe(true);
  });

  it('stops at an incomplete frame', async () => {
    const { harness, publication } = harnessWithLog('A');
    locateTail(publication);
    claimFrame(publication, 40);
    const lines = await inspect(harness, { scanOverZeroes: true });
    const place = lines.indexOf(header(-72, 64));
    expect(lines.slice(place, place + 4)).toEqual([header(-72, 64), '0000000000000000', '', RULE]);
  });

  it('stops when it is aborted', async () => {
    const { harness } = harnessWithLog('A');
    harness.abortController.abort();
    expect(await inspect(harness)).not.toContain(header(33, 0));
  });

  it('prints JSON: the metadata, then a document for each frame', async () => {
    const { harness, publication } = harnessWithLog('ABC');
    locateTail(publication);
    claimFrame(publication, 40);
    const [info, ...frames] = (await inspect(harness, {}, true))
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line));
    expect(info).toMatchObject({
      path: PATH,
      isConnected: false,
      initialTermId: 7,
      endOfStreamPosition: '9223372036854775807',
      tails: [{ termOffset: 160, termId: 7, rawTail: 30_064_771_232, position: 160 }, {}, {}],
      defaultHeader: { streamId: 1001 },
    });
    expect(frames).toEqual([
      expect.objectContaining({
        partition: 0,
        offset: 0,
        frameLength: 35,
        flags: '11000000',
        isComplete: true,
        body: '414243',
      }),
      expect.objectContaining({ partition: 0, offset: 64, frameLength: -72, isComplete: false }),
    ]);
  });

  it('rejects a file that is not a log', async () => {
    const { harness } = harnessWithLog();
    harness.platform.files.write('/tmp/other', new Uint8Array(300_000));
    await expect(inspect(harness, { path: '/tmp/other' })).rejects.toMatchObject({ code: 'LOG_BUFFER_CORRUPT' });
    await expect(inspect(harness, { path: '/tmp/none' })).rejects.toMatchObject({ code: 'FILE_ACCESS' });
  });
});

describe('the frames of a corrupt term', () => {
  it('never exceed the term', () => {
    const term = AtomicBuffer.allocate(256);
    for (const frameLength of [33, 224, 257, 0x7fffffff]) {
      term.putInt32(0, frameLength);
      for (const { bodyOffset, bodyLength } of framesOf(term, true)) {
        expect(bodyOffset + bodyLength).toBeLessThanOrEqual(256);
      }
    }
  });

  it('end at a length that is less than that of a header', () => {
    const term = AtomicBuffer.allocate(256);
    for (const frameLength of [1, 31, -1, -0x80000000]) {
      term.putInt32(0, frameLength);
      expect([...framesOf(term, true)]).toMatchObject([{ kind: 'rest', bodyOffset: 32, bodyLength: 224 }]);
    }
  });
});

describe('a body', () => {
  it('of any length is printed completely, in chunks', () => {
    const buffer = AtomicBuffer.allocate(200_000);
    buffer.setMemory(0, 200_000, 0x41);
    const chunks = [...bodyText(buffer, 1, 150_000, 'ascii')];
    expect(chunks.length).toBeGreaterThan(1);
    expect(chunks.join('')).toBe('A'.repeat(150_000));
    expect([...bodyText(buffer, 0, 150_000, 'hex')].join('')).toHaveLength(300_000);
    expect([...bodyText(buffer, 0, 0, 'hex')]).toEqual([]);
  });
});
