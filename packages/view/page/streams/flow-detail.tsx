// SPDX-License-Identifier: Apache-2.0
/** One stream: all its positions on one scale, its flow control, and its plots. */
import { backlogOf, bytesText, clientText, durationText, type Flow } from '@aeron/driver/internal-findings';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Card, Info, numberText, percent, rateText, Table } from '../parts.tsx';
import { Plot } from '../plot.tsx';
import type { Scene } from '../scene.ts';
import { culpritOf, isSkewed, stateOf, titleOf } from './flow-info.ts';

export function FlowDetail({ scene, flow, onClose }: { scene: Scene; flow: Flow; onClose: () => void }) {
  const { source, publication, images } = flow;
  const sender = publication?.sender ?? undefined;
  const memories = [publication ?? [], images].flat().flatMap(({ memoryBytes }) => memoryBytes ?? []);
  const close = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    close.current?.focus();
    close.current?.closest('section')?.scrollIntoView({ block: 'nearest' });
    return () => opener?.focus({ preventScroll: true });
  }, []);
  const front = source.position.value;
  const rear = front - backlogOf(flow);
  const scale = Math.max((publication?.limit ?? 0) - rear, front - rear, 1);
  // Each bar is at least 8% wide, so that the bar of the rearmost position stays visible.
  const widthOf = (position: number): string => percent(0.08 + (0.92 * (position - rear)) / scale);
  return (
    <Card
      title={titleOf(flow)}
      aside={
        <>
          <code>{source.channel}</code>
          <button type="button" ref={close} onClick={onClose}>
            Close
          </button>
        </>
      }
    >
      <div class="ladder">
        <Table
          title="From publisher to subscribers"
          rows={stepsOf(flow, stateOf(scene, flow).tone)}
          columns={{
            Stage: ({ name, who }) => (
              <>
                <b>{name}</b> <span class="muted">{who}</span>
              </>
            ),
            Progress: ({ value, tone }) => (
              <div class={`bar ${tone}`}>
                <i style={{ width: widthOf(value) }} />
              </div>
            ),
            Position: ({ value }) => numberText(value),
            Distance: ({ value }) =>
              value === front ? '–' : `${bytesText(Math.abs(front - value))} ${value < front ? 'behind' : 'ahead'}`,
          }}
        />
        {isSkewed(flow) && (
          <small>The receiving driver is sampled at another moment, which adds to its distances.</small>
        )}
      </div>
      <div class="columns">
        <Plot scene={scene} title="Rate" lines={{ rate: `flow ${flow.key} rate` }} format={rateText} />
        <Plot scene={scene} title="Backlog" lines={{ backlog: `flow ${flow.key} backlog` }} format={bytesText} />
        <Info
          info={{
            Session: String(source.sessionId),
            Memory: memories.length === 0 ? undefined : bytesText(memories.reduce((sum, bytes) => sum + bytes)),
            'Back-pressured':
              publication &&
              (publication.backPressuredMs > 0 ? `for ${durationText(publication.backPressuredMs)}` : 'no'),
            'Send window left': sender && bytesText(Math.max(0, sender.limit - sender.sent.value)),
            'Flow control stops': sender?.backPressure.value,
            NAKs: publication?.sender === null ? undefined : source.naks.value,
            'Went missing':
              images.length === 0
                ? undefined
                : bytesText(images.reduce((sum, image) => sum + image.lostBytes.value, 0)),
          }}
        />
      </div>
    </Card>
  );
}

function stepsOf(flow: Flow, troubleTone: string) {
  const { publication, images, readers } = flow;
  const culprit = culpritOf(flow);
  const step = (name: string, who: string, value: number | undefined, tone = 'accent') =>
    value === undefined ? [] : [{ name, who, value, tone }];
  return [
    ...step('Limit', 'where offers stop', publication?.limit, 'idle'),
    ...step('Published', publication ? `by ${clientText(publication.client)}` : '', publication?.position.value),
    ...step('Sent', 'to the network', publication?.sender?.sent.value),
    ...images.flatMap(({ position, highWaterMark }) =>
      step('Received', highWaterMark > position.value ? 'up to a gap' : 'without gaps', position.value),
    ),
    ...readers.flatMap((reader) =>
      step(
        'Consumed',
        `by ${clientText(reader.subscriber.client)}`,
        reader.subscriber.consumed.value,
        reader === culprit ? troubleTone : 'accent',
      ),
    ),
  ];
}
