// SPDX-License-Identifier: Apache-2.0
/** Writes an indexed MCAP file (https://mcap.dev/spec), with a channel for each source and type of message. */
import type { Message } from '@aeron/client';
import { AeronError, withFields } from '@aeron/core/internal';
import { conformingJson } from './conforming-json.ts';
import type { ChannelEncoding, ChannelSchema } from './encodings.ts';
import type { ExportFile, ExportWriter, Gap } from './export-writer.ts';
import { type Decoder, isJsonObject, type SbeMessage } from './payloads.ts';
import type { Source } from './sources.ts';

/** The library keeps an index entry for each chunk in memory, so chunks are large. */
const CHUNK_LENGTH = 4 * 1024 * 1024;
const NS_PER_MS = 1_000_000n;
const NO_SCHEMA = 0;
/** A channel's id has 16 bits. */
const MAX_CHANNELS = 65_536;

const JSON_OBJECT: ChannelEncoding = { messageEncoding: 'json' };
const BYTES = jsonWithSchema('aeron.Bytes', {
  type: 'object',
  properties: { data: { type: 'string', contentEncoding: 'base64' } },
});

type McapWriter = Awaited<ReturnType<typeof startWriter>>;

interface Content {
  readonly encoding: ChannelEncoding;
  readonly data: Uint8Array;
  /** The name of an SBE message. */
  readonly type?: string;
}

interface Channel {
  readonly channelId: number;
  count: number;
}

export class McapExportWriter implements ExportWriter {
  readonly #writer: McapWriter;
  readonly #encodings: ReadonlyMap<number, ChannelEncoding>;
  readonly #decode: Decoder | undefined;
  readonly #sbeEncodings = new Map<string, ChannelEncoding>();
  readonly #schemaIds = new Map<ChannelSchema, number>();
  readonly #channels = new Map<Source, Map<ChannelEncoding, Channel>>();
  readonly #topics = new Set<string>();
  #channelCount = 0;

  private constructor(
    writer: McapWriter,
    encodings: ReadonlyMap<number, ChannelEncoding>,
    decode: Decoder | undefined,
  ) {
    this.#writer = writer;
    this.#encodings = encodings;
    this.#decode = decode;
  }

  /** @param encodings those that the user has named, by stream id. */
  static async start(
    file: ExportFile,
    encodings: ReadonlyMap<number, ChannelEncoding>,
    decode: Decoder | undefined,
  ): Promise<ExportWriter> {
    return new McapExportWriter(await startWriter(file), encodings, decode);
  }

  addGap({ name, streamId }: Source, { recordingId, recordingTimeMs, skippedBytes }: Gap): Promise<void> {
    const logTime = BigInt(recordingTimeMs) * NS_PER_MS;
    const metadata = metadataOf({ stream: name, streamId, recordingId, logTime, skippedBytes });
    return this.#writer.addMetadata({ name: 'aeron.gap', metadata });
  }

  async add(source: Source, message: Message): Promise<void> {
    const logTime = BigInt(message.recordingTimeMs) * NS_PER_MS;
    for (const content of this.#contentsOf(message)) {
      const channel = this.#channels.get(source)?.get(content.encoding) ?? (await this.#addChannel(source, content));
      const { channelId } = channel;
      const sequence = ++channel.count >>> 0;
      await this.#writer.addMessage({ channelId, sequence, logTime, publishTime: logTime, data: content.data });
    }
  }

  end(): Promise<void> {
    return this.#writer.end();
  }

  #contentsOf({ streamId, data }: Message): readonly Content[] {
    const encoding = this.#encodings.get(streamId) ?? (isJsonObject(data) ? JSON_OBJECT : undefined);
    if (encoding !== undefined) {
      return [{ encoding, data }];
    }
    const messages = this.#decode?.(streamId, data).messages ?? [];
    return messages.length > 0
      ? messages.map((each) => this.#sbeContentOf(each))
      : [{ encoding: BYTES, data: Buffer.from(`{"data":"${data.toString('base64')}"}`, 'latin1') }];
  }

  #sbeContentOf({ message: type, fields, jsonSchema }: SbeMessage): Content {
    const encoding = this.#sbeEncodings.get(type) ?? jsonWithSchema(type, jsonSchema);
    this.#sbeEncodings.set(type, encoding);
    return { encoding, type, data: Buffer.from(conformingJson(fields, jsonSchema) as string) };
  }

  async #addChannel(source: Source, { encoding, type }: Content): Promise<Channel> {
    if (++this.#channelCount > MAX_CHANNELS) {
      const text = withFields`the export needs more channels than MCAP allows: limit=${MAX_CHANNELS}. Export fewer recordings, or JSON Lines`;
      throw new AeronError('INSUFFICIENT_CAPACITY', text);
    }
    const { name, streamId, channel, recordingName } = source;
    const { messageEncoding, schema } = encoding;
    // Viewers expect one schema for each topic.
    let topic = type === undefined ? name : `${name}/${type}`;
    while (this.#topics.has(topic)) {
      topic += encoding === BYTES ? '/bytes' : `/${messageEncoding}`;
    }
    this.#topics.add(topic);
    const schemaId = schema === undefined ? NO_SCHEMA : await this.#schemaIdOf(schema);
    const metadata = metadataOf({ streamId, channel, ...(recordingName !== undefined && { name: recordingName }) });
    const channelId = await this.#writer.registerChannel({ schemaId, topic, messageEncoding, metadata });
    const added = { channelId, count: 0 };
    this.#channels.set(source, (this.#channels.get(source) ?? new Map()).set(encoding, added));
    return added;
  }

  async #schemaIdOf(schema: ChannelSchema): Promise<number> {
    const schemaId = this.#schemaIds.get(schema) ?? (await this.#writer.registerSchema(schema));
    this.#schemaIds.set(schema, schemaId);
    return schemaId;
  }
}

async function startWriter(file: ExportFile) {
  const mcap = await import('@mcap/core');
  const writable = { position: () => BigInt(file.length), write: async (bytes: Uint8Array) => file.append(bytes) };
  const writer = new mcap.McapWriter({ writable, chunkSize: CHUNK_LENGTH });
  await writer.start();
  return writer;
}

function jsonWithSchema(name: string, schema: object): ChannelEncoding {
  const data = new TextEncoder().encode(JSON.stringify(schema));
  return { messageEncoding: 'json', schema: { name, encoding: 'jsonschema', data } };
}

function metadataOf(fields: object): Map<string, string> {
  return new Map(Object.entries(fields).map(([key, value]) => [key, String(value)]));
}
