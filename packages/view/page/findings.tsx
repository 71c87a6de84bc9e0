// SPDX-License-Identifier: Apache-2.0
/** The findings panel at the top of the page. Notices and symptoms are collapsed, so that root causes stand out. */
import {
  describeDriver,
  describeUnobservedEnds,
  type Finding,
  formatCount,
  worstSeverityOf,
} from '@aeron/driver/internal-findings';
import { useState } from 'preact/hooks';
import { formatClockTime, useTruncatedList } from './parts.tsx';
import type { ViewModel } from './view-model.ts';

export function Findings({
  model: { findings, drivers, flows, timeMs },
  isCurrent,
  onShow,
}: {
  model: ViewModel;
  /** False if the page is paused, stale, or shows a file. */
  isCurrent: boolean;
  onShow: (finding: Finding) => void;
}) {
  const [hasNotices, setNotices] = useState(false);
  const problems = findings.filter(({ severity }) => severity !== 'notice');
  const noticeCount = findings.length - problems.length;
  const [visible, more] = useTruncatedList(hasNotices ? findings : problems, 3);
  const noProblemsText = isCurrent ? 'No problems found' : 'There were no problems';
  const summary = problems.length === 0 ? noProblemsText : formatCount(problems.length, 'problem');
  const unobservedNote = describeUnobservedEnds(flows);
  const driverLabel = ({ driverId }: Finding) => {
    const driver = drivers.length > 1 ? drivers.find(({ id }) => id === driverId) : undefined;
    return driver && <code>(driver {describeDriver(driver)})</code>;
  };
  if (drivers.length === 0 && findings.length === 0) {
    return null;
  }
  return (
    <section class={`card banner ${worstSeverityOf(problems) ?? (isCurrent ? 'good' : 'idle')}`} aria-label="Findings">
      <header>
        <h2 aria-live="polite">{isCurrent ? summary : `${summary} at ${formatClockTime(timeMs)}`}</h2>
        {noticeCount > 0 && (
          <button type="button" class="link" aria-expanded={hasNotices} onClick={() => setNotices(!hasNotices)}>
            {formatCount(noticeCount, 'notice')}
          </button>
        )}
      </header>
      {visible.map((finding, index) => (
        <div class="finding" key={index}>
          <span class={`badge ${finding.severity}`}>{finding.severity}</span>
          <div>
            <p>
              <b>{finding.text}</b>
              <small>
                {finding.advice} {driverLabel(finding)}
              </small>
            </p>
            {finding.symptoms && (
              <details class="symptoms">
                <summary>{formatCount(finding.symptoms.length, 'symptom')}</summary>
                <ul>
                  {finding.symptoms.map((symptom, at) => (
                    <li key={at}>
                      {symptom.text} {driverLabel(symptom)}
                    </li>
                  ))}
                </ul>
              </details>
            )}
          </div>
          {finding.driverId !== '' && (
            <button type="button" aria-label={`Show: ${finding.text}`} onClick={() => onShow(finding)}>
              Show
            </button>
          )}
        </div>
      ))}
      {more}
      {unobservedNote && <small>{unobservedNote}</small>}
    </section>
  );
}
