// SPDX-License-Identifier: Apache-2.0
/** Diagnoses the problems of one stream. */
import { PathLimit } from '../channels/path-limit.ts';
import {
  type Diagnosis,
  type DriverState,
  type Finding,
  MIN_REPORTED_DURATION_MS,
  RECENT_EVENT_WINDOW_MS,
} from './driver-state.ts';
import { backlogOf, bottleneckOf, type Flow, type FlowReader } from './flows.ts';
import { channelParameter, describeClient, formatBytes, formatCount, formatDuration } from './format.ts';
import { relevanceOf, serverNameOf } from './stream-purpose.ts';

/** With fewer NAKs, the finding is a notice and not a warning, because any network loses an occasional packet. */
const MIN_NAKS_FOR_WARNING = 10;
const SLOW_SUBSCRIBER_ADVICE =
  'Make the subscriber read faster. If missing messages is acceptable, subscribe with tether=false.';
const STALLED_SUBSCRIBER_ADVICE =
  'Check that the subscriber is still polling. If missing messages is acceptable, subscribe with tether=false. If the subscriber is polling, a publisher may not have committed a buffer claim (tryClaim): the driver skips the claim after aeron.publication.unblock.timeout.';

export function* diagnoseFlow(flow: Flow, drivers: readonly DriverState[]): Generator<Diagnosis> {
  const dropDiagnosis = diagnoseDroppedDatagrams(flow, drivers);
  if (dropDiagnosis !== undefined) {
    yield dropDiagnosis; // all other findings for this stream would be symptoms of the drops
    return;
  }
  const { publication, source } = flow;
  const isBackPressured = (publication?.backPressuredMs ?? 0) >= MIN_REPORTED_DURATION_MS;
  const bottleneck = isBackPressured ? bottleneckOf(flow) : undefined;
  const congestion = isBackPressured && bottleneck === undefined ? diagnoseCongestion(flow) : undefined;
  if (congestion !== undefined) {
    yield congestion; // a full link also explains the stream's loss
    return;
  }
  if (isBackPressured) {
    yield bottleneck === undefined
      ? { ...blockedByFlowControl(flow), ...destinationAsCulprit(flow) }
      : { ...blockedBySubscriber(flow, bottleneck), ...processAsCulprit(bottleneck) };
  }
  for (const reader of flow.readers.filter((each) => each !== bottleneck)) {
    const { stalledMs, backlogBytes, windowFullMs, isTethered } = reader.subscriber;
    if (windowFullMs >= MIN_REPORTED_DURATION_MS && isTethered) {
      yield { ...diagnoseWindowFull(flow, reader), ...processAsCulprit(reader) };
    } else if (stalledMs >= MIN_REPORTED_DURATION_MS) {
      yield {
        code: 'SUBSCRIBER_STALLED',
        // A client of a server may leave control messages unread until it needs them.
        severity: relevanceOf(flow) === 0 ? 'notice' : 'warning',
        text: `${subscriberText(flow, reader)} has not read for ${formatDuration(stalledMs)}, with ${formatBytes(backlogBytes)} waiting.`,
        advice: STALLED_SUBSCRIBER_ADVICE,
        ...processAsCulprit(reader),
      };
    }
  }
  if (publication !== undefined && publication.unrecordedMs >= MIN_REPORTED_DURATION_MS) {
    yield {
      code: 'STREAM_NOT_RECORDED',
      severity: 'critical',
      text: `Stream ${source.streamId} has not been recorded for at least ${formatDuration(publication.unrecordedMs)}, and its publisher does not wait.`,
      advice: 'Start the archive. If it is running, read its log. The recordings will have a gap.',
    };
  }
  const existsOnlyToHoldSocket = /accepts-paths=true|response-correlation-id=prototype/.test(source.channel);
  if (publication !== undefined && publication.unconnectedMs >= MIN_REPORTED_DURATION_MS && !existsOnlyToHoldSocket) {
    yield {
      code: 'NOT_CONNECTED',
      severity: 'notice',
      text: `The publisher of stream ${source.streamId} in ${describeClient(publication.client)} has no subscriber.`,
      advice: `Check that the subscriber of ${source.channel} is running. If it is, compare channel and stream id on both sides, and over UDP check the firewall.`,
    };
  }
  yield* diagnoseLoss(flow);
}

export function diagnoseSubjects(driver: DriverState, flows: readonly Flow[]): Finding[] {
  return driver.subjectPublishers.flatMap(({ client, streamId, readers, droppedMessages }) => {
    const own = flows.filter((flow) => flow.driver === driver && flow.source.streamId === streamId);
    // A publisher of release 0.4.0 has only the total.
    return (readers.length > 0 ? readers : [{ name: 'without a name', queuedBytes: 0, behindMs: 0, droppedMessages }])
      .filter((reader) => reader.droppedMessages.recent > 0 || reader.behindMs >= MIN_REPORTED_DURATION_MS)
      .map(({ name, queuedBytes, droppedMessages: { recent, value } }) => ({
        code: recent > 0 ? 'SUBJECT_MESSAGES_DROPPED' : 'SUBJECT_SUBSCRIBER_BEHIND',
        // Earlier drops count too, because the queue overflows only now and then, and `--explain` watches for 3 s.
        severity: value > 0 && queuedBytes > 0 ? 'critical' : 'warning',
        driverId: driver.id,
        flowKey: own.find((flow) => name.startsWith(`${flow.readers[0]?.subscriber.client.name}@`))?.key,
        streamId,
        subscriber: name,
        text: `The subscriber ${name} does not keep up with the subjects of stream ${streamId}. Its publisher in ${describeClient(client)} holds ${formatBytes(queuedBytes)} for it, and has dropped ${formatCount(value, 'message')}.`,
        advice: 'Check that it still reads. If it needs only the newest values, subscribe with latest: true.',
      }));
  });
}

/**
 * Diagnoses a network path that drops large datagrams, from a warning in the error log of the sending or the receiving
 * driver. The warning counts only while the stream still requests lost data, because the path may have been repaired
 * after the warning was logged.
 */
function diagnoseDroppedDatagrams({ source, images }: Flow, drivers: readonly DriverState[]): Diagnosis | undefined {
  const isAwaitingLostData = images.length === 0 ? source.naks.rate > 0 : images.some(({ gapMs }) => gapMs > 0);
  const warning = (isAwaitingLostData ? drivers : [])
    .flatMap(({ errors }) => errors.filter(({ ageMs }) => ageMs < RECENT_EVENT_WINDOW_MS))
    .filter(({ codes }) => codes[0] === 'LARGE_DATAGRAMS_DROPPED')
    .find(({ fields }) => fields['streamId'] === source.streamId && fields['sessionId'] === source.sessionId);
  return (
    warning && {
      code: 'LARGE_DATAGRAMS_DROPPED',
      severity: 'critical',
      text: `Stream ${source.streamId} is stalled, because the network seems to drop its large datagrams. Small datagrams arrive.`,
      advice: `Add the publication again with mtu=${warning.fields['mtu']} in its channel. Or fix the network path: a tunnel or a firewall is the usual cause.`,
    }
  );
}

/** A channel may name its host, or none, so only a channel with another address rules a path out. */
function diagnoseCongestion({ driver, source, publication }: Flow): Diagnosis | undefined {
  const endpoint = channelParameter(source.channel, 'endpoint') ?? '';
  const address = /^(\d+(?:\.\d+){3}):/.exec(endpoint)?.[1];
  const path = driver.paths.find(
    ({ host, rate, limit }) =>
      limit !== PathLimit.ENDS && rate > 0 && (address ?? host.split(' ')[0]) === host.split(' ')[0],
  );
  if (path === undefined || (publication?.sender?.sent.rate ?? 0) === 0) {
    return undefined;
  }
  const cause = path.limit === PathLimit.LOSS ? 'keeps losing packets' : 'is full';
  return {
    code: 'PATH_CONGESTED',
    severity: 'warning',
    text: `Stream ${source.streamId} is slowed down, because the link to ${path.host} ${cause}. It carries ${formatBytes(path.rate)}/s, with a round trip of ${Math.round(path.rttNs / 1e6)} ms and ${path.lossPercent} % loss.`,
    advice: 'All streams to that host share this rate. Send less, or get a faster link. Larger windows do not help.',
    culprit: `address ${driver.id}/${path.host}`,
  };
}

function blockedBySubscriber(flow: Flow, reader: FlowReader): Diagnosis {
  const { stalledMs } = reader.subscriber;
  const subject = subscriberText(flow, reader);
  if (stalledMs >= MIN_REPORTED_DURATION_MS && isPublisherBlocked(flow)) {
    return {
      code: 'SUBSCRIBER_BLOCKING',
      severity: 'critical',
      text: `${subject} has not read for ${formatDuration(stalledMs)} and is blocking its publisher.`,
      advice: STALLED_SUBSCRIBER_ADVICE,
    };
  }
  return {
    code: 'SUBSCRIBER_SLOW',
    severity: 'warning',
    text: `${subject} ${describeReadProgress(reader)} and is slowing its publisher down.`,
    advice: SLOW_SUBSCRIBER_ADVICE,
  };
}

/**
 * Reports a subscriber whose backlog fills the receiver window. This rule uses only the receiving driver's state, and
 * so can't tell whether the publisher is blocked: that depends on the sender's flow control.
 */
function diagnoseWindowFull(flow: Flow, reader: FlowReader): Diagnosis {
  const { backlogBytes, stalledMs } = reader.subscriber;
  const unobservedNote = flow.publication === undefined ? "The publisher's driver is not visible to this tool. " : '';
  return {
    code: 'RECEIVER_WINDOW_FULL',
    severity: 'warning',
    text: `${subscriberText(flow, reader)} ${describeReadProgress(reader)}, and its ${formatBytes(backlogBytes)} of unread data fill the receiver window.`,
    advice: `${unobservedNote}The sender waits for this subscriber. However, a multicast or multi-destination sender with fc=max may not wait, and the subscriber may then lose data. ${stalledMs >= MIN_REPORTED_DURATION_MS ? 'Check that the subscriber is still polling.' : SLOW_SUBSCRIBER_ADVICE}`,
  };
}

function describeReadProgress({ subscriber: { stalledMs, consumed } }: FlowReader): string {
  return stalledMs > 0 ? `has not read for ${formatDuration(stalledMs)}` : `reads ${formatBytes(consumed.rate)}/s`;
}

function isPublisherBlocked({ publication }: Flow): boolean {
  return (publication?.blockedMs ?? 0) >= MIN_REPORTED_DURATION_MS;
}

function blockedByFlowControl(flow: Flow): Diagnosis {
  const { streamId } = flow.source;
  const rate = flow.publication?.sender?.sent.rate ?? 0;
  const locationText =
    flow.images.length === 0
      ? 'The receiving driver is not visible to this tool. The usual cause is a subscriber on that driver that does not keep up'
      : 'The subscribers that this tool can see keep up, but a subscriber on another driver may not';
  const advice = `${locationText}: run aeron-stat --explain there.`;
  if (rate === 0 && isPublisherBlocked(flow)) {
    return {
      code: 'SENDER_BLOCKED',
      severity: 'critical',
      text: `Stream ${streamId} is not being sent, and its publisher is blocked with ${formatBytes(backlogOf(flow))} waiting.`,
      advice:
        flow.source.naks.rate > 0
          ? 'Its receivers keep requesting lost data. Check that the mtu of the channel fits the network.'
          : advice,
    };
  }
  return {
    code: 'SENDER_LIMITED',
    severity: 'warning',
    text: `Stream ${streamId} is sent at ${formatBytes(rate)}/s, which is slower than its publisher offers messages.`,
    advice: `${advice} Raise rcv-wnd and so-rcvbuf only if all subscribers keep up and the drivers have spare CPU.`,
  };
}

function* diagnoseLoss({ source, images }: Flow): Generator<Diagnosis> {
  const gapMs = images.reduce((longest, image) => Math.max(longest, image.gapMs), 0);
  const lostBytes = images.reduce((sum, image) => sum + image.lostBytes.recent, 0);
  const naks = images.reduce((most, image) => Math.max(most, image.naks.recent), source.naks.recent);
  if (gapMs >= MIN_REPORTED_DURATION_MS) {
    yield {
      code: 'GAP_OPEN',
      severity: 'critical',
      text: `Stream ${source.streamId} has waited ${formatDuration(gapMs)} for lost data to be retransmitted.`,
      advice: 'Check that NAKs reach the sender, and that the mtu of the channel fits the network.',
    };
  } else if (naks > 0 || lostBytes > 0) {
    const amount =
      lostBytes > 0
        ? `${formatBytes(lostBytes)} went missing in transit`
        : `its receivers sent ${formatCount(naks, 'NAK')}`;
    yield {
      code: 'LOSS',
      severity: naks > 0 && naks < MIN_NAKS_FOR_WARNING ? 'notice' : 'warning',
      text: `Stream ${source.streamId} is losing packets: ${amount}.`,
      advice:
        'Retransmitted messages arrive late. The usual cause is a full socket buffer. Raise so-rcvbuf, or use a smaller receiver window (rcv-wnd).',
    };
  }
}

function processAsCulprit({ driver, subscriber: { client } }: FlowReader): Partial<Diagnosis> {
  return {
    subscriber: client.name,
    component: serverNameOf(client.name),
    culprit: client.pid === null ? `process ${driver.id}/${client.id}` : `process ${driver.machine}:${client.pid}`,
  };
}

function destinationAsCulprit({ driver, source: { channel } }: Flow): Pick<Diagnosis, 'culprit'> {
  const endpoint = channelParameter(channel, 'endpoint');
  return endpoint === undefined ? {} : { culprit: `address ${driver.id}/${endpoint}` };
}

function subscriberText({ source }: Flow, { driver, subscriber }: FlowReader): string {
  const locationText = driver.machine === '' ? '' : ` on ${driver.machine}`;
  return `The subscriber of stream ${source.streamId} in ${describeClient(subscriber.client)}${locationText}`;
}
