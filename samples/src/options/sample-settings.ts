// SPDX-License-Identifier: Apache-2.0
/**
 * The settings of the samples, with the names and defaults of Java Aeron. Each row can be set by a property
 * (`-Daeron.sample.messages=1000`), by an environment variable (`AERON_SAMPLE_MESSAGES`), and most also by an option.
 *
 * @source aeron-samples/SampleConfiguration
 */
import { boolean, duration, integer, type SettingsConfig, settingsTable, size, text } from '@aeron/core/internal';

const MESSAGE_LENGTH_MIN = 8;

export const sampleSettings = settingsTable(
  {
    aeronDirectoryName: text({ doc: "Directory of the media driver. Default: the user's default directory." }),
    channel: text({
      property: 'aeron.sample.channel',
      default: 'aeron:udp?endpoint=localhost:20121',
      doc: 'Channel for publishers and subscribers.',
    }),
    streamId: integer({ property: 'aeron.sample.streamId', default: 1001, doc: 'Stream id on that channel.' }),
    pingChannel: text({
      property: 'aeron.sample.ping.channel',
      default: 'aeron:udp?endpoint=localhost:20123',
      doc: 'Channel from ping to pong.',
    }),
    pingStreamId: integer({ property: 'aeron.sample.ping.streamId', default: 1002, doc: 'Stream id on that channel.' }),
    pongChannel: text({
      property: 'aeron.sample.pong.channel',
      default: 'aeron:udp?endpoint=localhost:20124',
      doc: 'Channel from pong to ping.',
    }),
    pongStreamId: integer({ property: 'aeron.sample.pong.streamId', default: 1003, doc: 'Stream id on that channel.' }),
    requestChannel: text({ default: 'aeron:udp?endpoint=localhost:20125', doc: 'Channel of the requests.' }),
    requestStreamId: integer({ default: 10000, doc: 'Stream id on that channel.' }),
    responseChannel: text({
      default: 'aeron:udp?control=localhost:20126',
      doc: 'Control channel for responses. The control mode is added to it.',
    }),
    responseStreamId: integer({ default: 10001, doc: 'Stream id on that channel.' }),
    messages: size({ property: 'aeron.sample.messages', default: '10000000', doc: 'Number of messages to send.' }),
    messageLength: size({
      property: 'aeron.sample.messageLength',
      default: '32',
      min: `${MESSAGE_LENGTH_MIN}`,
      doc: 'Message length in bytes.',
    }),
    randomMessageLength: boolean({
      property: 'aeron.sample.randomMessageLength',
      default: false,
      doc: 'Vary the message length between 8 bytes and the configured length.',
    }),
    messageLimit: size({ doc: 'Number of messages after which to exit. Default: run until interrupted.' }),
    warmUpCount: size({ doc: 'Number of warm-up messages. Default: messages per iteration times iterations.' }),
    warmUpMessages: size({
      property: 'aeron.sample.warmup.messages',
      default: '10000',
      doc: 'Number of messages per warm-up iteration.',
    }),
    warmUpIterations: integer({
      property: 'aeron.sample.warmup.iterations',
      default: 10,
      min: 0,
      doc: 'Number of warm-up iterations.',
    }),
    fragmentLimit: integer({
      property: 'aeron.sample.frameCountLimit',
      default: 10,
      min: 1,
      doc: 'Maximum number of fragments per poll.',
    }),
    lingerNs: duration({
      default: '0ns',
      doc: 'Time to wait after the last message. A number without a unit is in ns.',
    }),
    lingerTimeoutMs: integer({
      property: 'aeron.sample.lingerTimeout',
      default: 0,
      min: 0,
      doc: 'Time to wait after the last message, in ms.',
    }),
    embeddedMediaDriver: boolean({
      property: 'aeron.sample.embeddedMediaDriver',
      default: false,
      doc: 'Launch a media driver inside the sample.',
    }),
    fill: boolean({ default: false, doc: 'Send messages that fill the MTU.' }),
    progress: boolean({ default: false, doc: 'Print the throughput every second.' }),
    exclusivePublications: boolean({
      property: 'aeron.sample.exclusive.publications',
      default: false,
      doc: 'Use exclusive publications.',
    }),
    recordingId: integer({ min: 0, doc: "Recording to read. Default: the stream's latest recording." }),
    controlChannel: text({
      doc: "Channel on which the archive accepts clients. Default: the archive client's default.",
    }),
    sourceControlChannel: text({
      default: 'aeron:udp?endpoint=localhost:8010',
      doc: 'Channel on which the source archive accepts clients.',
    }),
    ingressEndpoints: text({
      property: 'aeron.cluster.ingress.endpoints',
      default: '0=localhost:9002,1=localhost:9102,2=localhost:9202',
      doc: 'Ingress endpoints of the cluster members. The default matches `aeron-cluster dev --nodes 3`.',
    }),
    idleStrategy: text({
      property: 'aeron.sample.idleStrategy',
      default: 'spin',
      doc: 'Idle strategy: noop, spin, yield, sleep-ns, sleep-ms or backoff, or the class name in Java.',
    }),
  },
  'Samples',
);

export type SampleSettings = SettingsConfig<typeof sampleSettings>;
