// SPDX-License-Identifier: Apache-2.0
/** `aeron-sbe print`: prints captured messages as JSON. */
import { readFile } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { AeronError, boolean, decodeTextFile, settingsTable, size, withFields, withPath } from '@aeron/core/internal';
import { drainOutput, type Program } from '@aeron/core/internal-program';
import { advise, loadDecoder } from './schema-files.ts';

const settings = settingsTable({
  hex: boolean({ default: false, doc: 'Read the input as hexadecimal text, with two digits per byte.' }),
  offset: size({ default: '0', doc: 'Bytes to skip at the start, such as the header of a packet.' }),
  prefix: size({ default: '0', doc: 'Bytes to skip before each message, such as a framing header.' }),
});

export const printProgram: Program<typeof settings> = {
  name: 'aeron-sbe print',
  description: 'Prints SBE messages as JSON, one per line.',
  arguments: [
    { usage: '<schema>', doc: 'schema file (XML)' },
    { usage: '[capture]', doc: 'file of consecutive messages; default: standard input' },
  ],
  settings,
  options: { hex: '--hex', offset: '--offset <bytes>', prefix: '--prefix <bytes>' },
  examples: ['aeron-sbe print orders.xml capture.bin', 'aeron-sbe print orders.xml --hex --prefix 4 < frames.txt'],
  advise,
  run: async (context) => {
    const [path = '', capture] = context.arguments;
    const { hex, offset, prefix } = context.resolve();
    const decode = loadDecoder(path);
    const input = await (capture === undefined
      ? buffer(addAbortSignal(context.signal, process.stdin))
      : readFile(capture).catch((error) => Promise.reject(withPath(error, capture))));
    const bytes = hex ? parseHex(decodeTextFile(input, capture ?? 'standard input')) : input;
    for (const { jsonSchema, ...message } of decode(bytes, offset, prefix)) {
      context.print(JSON.stringify(message), message);
      await drainOutput(context.signal);
    }
    return undefined;
  },
};

function parseHex(text: string): Uint8Array {
  const digits = text.replace(/0x|[\s:,]/g, '');
  const bytes = Buffer.from(digits, 'hex');
  const invalidDigits = digits.slice(2 * bytes.length, 2 * bytes.length + 2);
  if (invalidDigits !== '') {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`the capture is not hexadecimal: offset=${bytes.length} text=${invalidDigits}`,
    );
  }
  return bytes;
}
