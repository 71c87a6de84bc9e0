// SPDX-License-Identifier: Apache-2.0
/** One stream: all its positions on one scale, its flow control, and its plots. */
import { backlogOf, describeClient, type Flow, formatBytes, formatDuration } from '@aeron/driver/internal-findings';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Card, formatNumber, formatRate, Info, percent, Table } from '../parts.tsx';
import { Plot } from '../plot.tsx';
import type { ViewModel } from '../view-model.ts';
import { findBlockingSubscriber, isSkewed, stateOf, titleOf } from './flow-info.ts';

export function FlowDetail({ model, flow, onClose }: { model: ViewModel; flow: Flow; onClose: () => void }) {
  const { source, publication, images } = flow;
  const sender = publication?.sender ?? undefined;
  const memories = [publication ?? [], images].flat().flatMap(({ memoryBytes }) => memoryBytes ?? []);
  const close = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    close.current?.focus();
    close.current?.closest('section')?.scrollIntoView({ block: 'nearest' });
    // An open dialog takes the key itself.
    const onKey = ({ key }: KeyboardEvent) =>
      key === 'Escape' && !document.querySelector('dialog[open]') && close.current?.click();
    addEventListener('keydown', onKey);
    return () => {
      removeEventListener('keydown', onKey);
      opener?.focus();
    };
  }, []);
  const maxPosition = source.position.value;
  const minPosition = maxPosition - backlogOf(flow);
  const scale = Math.max((publication?.limit ?? 0) - minPosition, maxPosition - minPosition, 1);
  // Each bar is at least 8% wide, so that the bar of the lowest position stays visible.
  const widthOf = (position: number): string => percent(0.08 + (0.92 * (position - minPosition)) / scale);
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
          rows={stepsOf(flow, stateOf(model, flow).tone)}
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
            Position: ({ value }) => formatNumber(value),
            Distance: ({ value }) =>
              value === maxPosition
                ? '–'
                : `${formatBytes(Math.abs(maxPosition - value))} ${value < maxPosition ? 'behind' : 'ahead'}`,
          }}
        />
        {isSkewed(flow) && <small>The receiving driver is sampled at a different time, which inflates its lag.</small>}
      </div>
      <div class="columns">
        <Plot model={model} title="Rate" lines={{ rate: `flow ${flow.key} rate` }} format={formatRate} />
        <Plot model={model} title="Backlog" lines={{ backlog: `flow ${flow.key} backlog` }} format={formatBytes} />
        <Info
          info={{
            Session: String(source.sessionId),
            Memory: memories.length === 0 ? undefined : formatBytes(memories.reduce((sum, bytes) => sum + bytes)),
            'Back-pressured':
              publication &&
              (publication.backPressuredMs > 0 ? `for ${formatDuration(publication.backPressuredMs)}` : 'no'),
            'Send window left': sender && formatBytes(Math.max(0, sender.limit - sender.sent.value)),
            'Flow control stops': sender?.backPressure.value,
            // Older Java drivers do not count NAKs for each stream, so a 0 could be false.
            NAKs: source.naks.value === 0 ? undefined : source.naks.value,
            'Detected loss':
              images.length === 0
                ? undefined
                : formatBytes(images.reduce((sum, image) => sum + image.lostBytes.value, 0)),
          }}
        />
      </div>
    </Card>
  );
}

function stepsOf(flow: Flow, problemColor: string) {
  const { publication, images, readers } = flow;
  const blockingSubscriber = findBlockingSubscriber(flow);
  const step = (name: string, who: string, value: number | undefined, tone = 'accent') =>
    value === undefined ? [] : [{ name, who, value, tone }];
  return [
    ...step('Limit', 'publisher limit', publication?.limit, 'idle'),
    ...step('Published', publication ? `by ${describeClient(publication.client)}` : '', publication?.position.value),
    ...step('Sent', 'to the network', publication?.sender?.sent.value),
    ...images.flatMap(({ position, highWaterMark }) =>
      step('Received', highWaterMark > position.value ? 'up to a gap' : 'without gaps', position.value),
    ),
    ...readers.flatMap((reader) =>
      step(
        'Consumed',
        `by ${describeClient(reader.subscriber.client)}`,
        reader.subscriber.consumed.value,
        reader === blockingSubscriber ? problemColor : 'accent',
      ),
    ),
  ];
}
