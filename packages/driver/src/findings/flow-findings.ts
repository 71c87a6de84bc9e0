// SPDX-License-Identifier: Apache-2.0
/** What is wrong with one stream. */
import { type Diagnosis, LASTING_MS } from './finding.ts';
import { backlogOf, bottleneckOf, type Flow, type FlowReader } from './flows.ts';
import { bytesText, clientText, countText, durationText } from './wording.ts';

/** Programs often leave a few replies unread until they need them. */
const SMALL_BACKLOG_BYTES = 16 * 1024;
const POLL_ADVICE =
  'Check that it still polls, or subscribe with tether=false. If it polls, a publisher has not committed a claim: the driver skips that after aeron.publication.unblock.timeout.';

export function* diagnoseFlow(flow: Flow): Generator<Diagnosis> {
  const { publication, source } = flow;
  const isBackPressured = (publication?.backPressuredMs ?? 0) >= LASTING_MS;
  const bottleneck = isBackPressured ? bottleneckOf(flow) : undefined;
  if (isBackPressured) {
    yield bottleneck === undefined ? heldByFlowControl(flow) : heldBySubscriber(flow, bottleneck);
  }
  for (const reader of flow.readers) {
    const { stalledMs, backlogBytes } = reader.subscriber;
    if (reader !== bottleneck && stalledMs >= LASTING_MS) {
      yield {
        code: 'SUBSCRIBER_STALLED',
        severity: backlogBytes < SMALL_BACKLOG_BYTES ? 'notice' : 'warning',
        text: `${subscriberText(flow, reader)} has not read for ${durationText(stalledMs)}, with ${bytesText(backlogBytes)} waiting.`,
        advice: POLL_ADVICE,
      };
    }
  }
  if (publication !== undefined && publication.unconnectedMs >= LASTING_MS) {
    yield {
      code: 'NOT_CONNECTED',
      severity: 'notice',
      text: `The publisher of stream ${source.streamId} in ${clientText(publication.client)} has no subscriber.`,
      advice:
        'Its offers return NOT_CONNECTED. Compare channel and stream id on both sides. Over UDP, check the firewall.',
    };
  }
  yield* diagnoseLoss(flow);
}

function heldBySubscriber(flow: Flow, reader: FlowReader): Diagnosis {
  const { stalledMs, consumed } = reader.subscriber;
  const subject = subscriberText(flow, reader);
  if (stalledMs >= LASTING_MS) {
    return {
      code: 'SUBSCRIBER_BLOCKS',
      severity: 'critical',
      text: `${subject} has not read for ${durationText(stalledMs)} and is blocking its publisher.`,
      advice: POLL_ADVICE,
    };
  }
  return {
    code: 'SUBSCRIBER_SLOW',
    severity: 'warning',
    text: `${subject} reads ${bytesText(consumed.rate)}/s and is slowing its publisher down.`,
    advice: 'Read faster, subscribe with tether=false, or drop messages.',
  };
}

function heldByFlowControl(flow: Flow): Diagnosis {
  const { streamId } = flow.source;
  const rate = flow.publication?.sender?.sent.rate ?? 0;
  if (rate === 0) {
    return {
      code: 'SENDER_BLOCKED',
      severity: 'critical',
      text: `Stream ${streamId} is not being sent, and its publisher is blocked with ${bytesText(backlogOf(flow))} waiting.`,
      advice: 'Look at the receiving driver. A subscriber there may have stopped reading.',
    };
  }
  return {
    code: 'SENDER_LIMITED',
    severity: 'warning',
    text: `Stream ${streamId} is sent at ${bytesText(rate)}/s, which is less than its publisher offers.`,
    advice: 'If the subscribers keep up and the driver has CPU time left, raise rcv-wnd and so-rcvbuf.',
  };
}

function* diagnoseLoss({ source, images }: Flow): Generator<Diagnosis> {
  const gapMs = images.reduce((longest, image) => Math.max(longest, image.gapMs), 0);
  const lostBytes = images.reduce((sum, image) => sum + image.lostBytes.recent, 0);
  const naks = images.reduce((most, image) => Math.max(most, image.naks.recent), source.naks.recent);
  if (gapMs >= LASTING_MS) {
    yield {
      code: 'GAP_OPEN',
      severity: 'critical',
      text: `Stream ${source.streamId} has waited ${durationText(gapMs)} for lost data.`,
      advice: 'Check that NAKs reach the sender, and that the mtu of the channel fits the network.',
    };
  } else if (naks > 0 || lostBytes > 0) {
    const amount =
      lostBytes > 0
        ? `${bytesText(lostBytes)} did not arrive at first`
        : `its receivers sent ${countText(naks, 'NAK')}`;
    yield {
      code: 'LOSS',
      severity: 'warning',
      text: `Stream ${source.streamId} is losing packets: ${amount}.`,
      advice:
        'Retransmitted messages arrive late. Usually a socket buffer is full: raise so-rcvbuf, or use a smaller window.',
    };
  }
}

function subscriberText({ source }: Flow, { driver, subscriber }: FlowReader): string {
  const where = driver.machine === '' ? '' : ` on ${driver.machine}`;
  return `The subscriber of stream ${source.streamId} in ${clientText(subscriber.client)}${where}`;
}
