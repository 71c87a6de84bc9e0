// SPDX-License-Identifier: Apache-2.0
/** The events of the last hour. They have no colour, because only the findings say what is wrong now. */
import { Card, formatClockTime, useTruncatedList } from './parts.tsx';
import type { ViewModel } from './view-model.ts';

export function Events({ model: { events, drivers } }: { model: ViewModel }) {
  const [visible, more] = useTruncatedList(events, 4);
  if (events.length === 0) {
    return null;
  }
  return (
    <Card title="Recent events" aside={more}>
      <ol class="events">
        {visible.map(({ timeMs, text, place, names }, index) => (
          <li key={index}>
            <time class="muted">{formatClockTime(timeMs)}</time>
            <p>
              {text} <span class="muted">{names.join(', ')}</span> {drivers.length !== 1 && <code>{place}</code>}
            </p>
          </li>
        ))}
      </ol>
    </Card>
  );
}
