#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** Prints the messages of a stream or of subjects. It skips what it can't print in time, and delays no publisher. */
import { isUtf8 } from 'node:buffer';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, boolean, isAeronError, printable, settingsTable, text, withFields } from '@aeron/core/internal';
import { drainOutput, type ProgramContext, printDiagnostic, runProgram } from '@aeron/core/internal-program';
import { Aeron } from '../api/aeron.ts';
import { clientSettings } from '../conductor/client-settings.ts';

const settings = settingsTable({
  aeronDirectoryName: clientSettings.rows.aeronDirectoryName,
  schema: text({ doc: 'SBE schema (XML) with which to decode the messages. Needs the package @aeron/sbe.' }),
  latest: boolean({ default: false, doc: 'Print only the newest value of each subject or publisher.' }),
});

/** @param label precedes the payload in a line of text. @param head precedes it in JSON. */
type Show = (label: string, head: object, data: Buffer | undefined) => void;

const warn = (message: string): void => printDiagnostic(`aeron-tail: ${message}`, 'warn');

void runProgram({
  name: 'aeron-tail',
  description: 'Prints the messages of a stream, or of the subjects that match a pattern, one per line.',
  arguments: [
    { usage: '<channel>', doc: 'channel to subscribe to; with a pattern, that of the subject publisher' },
    { usage: '<stream>', doc: 'stream id' },
    { usage: '[pattern]', doc: "subjects to print, such as 'price.*' or '>'" },
  ],
  settings,
  options: { aeronDirectoryName: '-d, --directory <path>', schema: '--schema <file>', latest: '--latest' },
  examples: [
    'aeron-tail aeron:ipc 1001',
    "aeron-tail 'aeron-spy:aeron:udp?endpoint=prices:20121' 1001 --schema prices.xml",
    "aeron-tail 'aeron:udp?endpoint=localhost:20181' 1 'price.>' --json",
  ],
  run: async (context) => {
    const [channel = '', stream = '', pattern] = context.arguments;
    const { aeronDirectoryName, schema, latest } = context.resolve();
    if (!/^-?\d+$/.test(stream)) {
      throw new AeronError('INVALID_ARGUMENT', withFields`the stream id is not a whole number: stream=${stream}`);
    }
    checkChannel(channel);
    const { signal } = context;
    const show = await createShow(context, schema);
    const errorHandler = (error: Error): void => warn(error.message);
    const directory = aeronDirectoryName === undefined ? {} : { aeronDirectoryName };
    await using aeron = await Aeron.connect({ ...directory, clientName: 'aeron-tail', errorHandler, signal });
    await (pattern === undefined
      ? tailStream(aeron, channel, Number(stream), { latest, signal }, show)
      : tailSubjects(aeron, channel, Number(stream), pattern, { latest, signal }, show));
    return undefined;
  },
});

/** A malformed channel is a usage error, and needs no driver. */
function checkChannel(channel: string): void {
  try {
    ChannelUri.parse(channel);
  } catch (cause) {
    throw isAeronError(cause, 'INVALID_URI') ? new AeronError('INVALID_ARGUMENT', cause.message, { cause }) : cause;
  }
}

interface TailOptions {
  readonly latest: boolean;
  readonly signal: AbortSignal;
}

async function tailStream(aeron: Aeron, channel: string, id: number, options: TailOptions, show: Show): Promise<void> {
  const { latest, signal } = options;
  const uri = ChannelUri.parse(channel);
  // With latest=true, no publisher waits for this tool. Java lacks that parameter, so its users pass tether=false.
  if (uri.get('tether') === undefined || latest) {
    uri.put('latest', 'true');
  }
  const subscription = await aeron.addSubscription(uri.toString(), id, { signal });
  subscription.skipsOnlyIfOverrun = !latest;
  while (!subscription.isClosed) {
    try {
      for await (const { sessionId, position, skippedBytes, data } of subscription.messages({ signal })) {
        if (skippedBytes > 0 && !latest) {
          warn(`skipped messages, because the publisher is faster: sessionId=${sessionId} bytes=${skippedBytes}`);
        }
        show('', { sessionId, position, skippedBytes: skippedBytes || undefined }, data);
        await (process.stdout.writableNeedDrain && drainOutput(signal));
      }
    } catch (error) {
      if (!isAeronError(error, 'STREAM_GAP')) {
        throw error;
      }
      warn(error.message);
    }
  }
}

async function tailSubjects(
  aeron: Aeron,
  channel: string,
  id: number,
  pattern: string,
  { latest, signal }: TailOptions,
  show: Show,
): Promise<void> {
  const subscriber = await aeron.addSubjectSubscriber(channel, id, { signal });
  const onGap = (): void => warn('some messages are missing');
  for await (const { subject, isKept, isRemoved, data } of await subscriber.subscribe(pattern, {
    latest,
    signal,
    onGap,
  })) {
    const head = { subject, isKept: isKept || undefined, isRemoved: isRemoved || undefined };
    show(isRemoved ? `${subject} was removed` : `${subject}: `, head, isRemoved ? undefined : data);
    await (process.stdout.writableNeedDrain && drainOutput(signal));
  }
}

async function createShow({ print }: Pick<ProgramContext, 'print'>, schema: string | undefined): Promise<Show> {
  const decode = schema === undefined ? undefined : (await importSbe(schema)).loadDecoder(schema);
  return (label, head, data) => {
    if (data === undefined) {
      return print(label, head);
    }
    let problem: string | undefined;
    try {
      const messages = [...(decode?.(data) ?? [])];
      for (const { message, version, fields } of messages) {
        print(`${label}${message} ${JSON.stringify(fields)}`, { ...head, message, version, fields });
      }
      if (messages.length > 0) {
        return;
      }
    } catch (error) {
      if (!isAeronError(error, 'INVALID_MESSAGE')) {
        throw error;
      }
      problem = error.message;
    }
    const payload = isUtf8(data) ? { text: data.toString() } : { data: data.toString('base64') };
    const line = printable(payload.text ?? `0x${data.toString('hex')}`) || '(empty)';
    print(`${label}${line}${problem === undefined ? '' : ` (${problem})`}`, { ...head, ...payload, error: problem });
  };
}

function importSbe(schema: string): Promise<typeof import('@aeron/sbe/internal')> {
  return import('@aeron/sbe/internal').catch((cause) => {
    const message = withFields`decoding needs the package @aeron/sbe: schema=${schema}. Install it beside @aeron/client`;
    throw cause?.code === 'ERR_MODULE_NOT_FOUND' ? new AeronError('INVALID_ARGUMENT', message, { cause }) : cause;
  });
}
