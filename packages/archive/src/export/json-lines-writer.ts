// SPDX-License-Identifier: Apache-2.0
/** Writes one line of JSON for each message. */
import { AeronError, isAeronError, withFields } from '@aeron/core/internal';
import type { ExportedStream, ExportFile, ExportWriter } from './export-writer.ts';

const FLUSH_LENGTH = 256 * 1024;

/** Decodes the SBE messages in a payload. @throws AeronError INVALID_MESSAGE. */
export type Decoder = (bytes: Uint8Array) => Iterable<{ message: string; version: number; fields: unknown }>;

/** @throws AeronError INVALID_ARGUMENT if @aeron/sbe is not installed; the errors of the schema. */
export async function loadDecoder(schemaPath: string): Promise<Decoder> {
  const sbe = await import('@aeron/sbe/internal').catch((cause) => {
    const text = withFields`decoding needs the package @aeron/sbe: schema=${schemaPath}. Install it beside @aeron/archive`;
    throw cause?.code === 'ERR_MODULE_NOT_FOUND' ? new AeronError('INVALID_ARGUMENT', text, { cause }) : cause;
  });
  return sbe.loadDecoder(schemaPath);
}

export function createJsonLinesWriter(
  file: ExportFile,
  streams: readonly ExportedStream[],
  decode: Decoder | undefined,
  onUndecoded: (streamId: number, error: Error) => void,
): ExportWriter {
  const names = new Map(streams.map(({ streamId, name }) => [streamId, name]));
  let text = '';
  const flush = (): void => {
    file.append(Buffer.from(text));
    text = '';
  };
  /** A payload that the schema does not describe is kept as it is, so that no message is lost. */
  const contentsOf = (streamId: number, data: Buffer): readonly object[] => {
    try {
      const decoded = Array.from(decode?.(data) ?? [], ({ message, version, fields }) => ({
        message,
        version,
        fields,
      }));
      return decoded.length > 0 ? decoded : [{ data: data.toString('base64') }];
    } catch (error) {
      if (!isAeronError(error, 'INVALID_MESSAGE')) {
        throw error;
      }
      onUndecoded(streamId, error);
      return [{ data: data.toString('base64'), error: error.message }];
    }
  };
  return {
    add: ({ recordingTimeMs, streamId, recordingId, position, skippedBytes, data }) => {
      const time = new Date(recordingTimeMs).toISOString();
      const head = { time, stream: names.get(streamId), streamId, recordingId, position };
      for (const [index, contents] of contentsOf(streamId, data).entries()) {
        text += `${JSON.stringify({ ...head, skippedBytes: (index === 0 && skippedBytes) || undefined, ...contents })}\n`;
      }
      if (text.length >= FLUSH_LENGTH) {
        flush();
      }
    },
    end: flush,
  };
}
