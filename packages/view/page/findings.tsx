// SPDX-License-Identifier: Apache-2.0
/** The findings, above everything else. Notices and symptoms stay folded, so that the causes stand out. */
import { countText, driverText, type Finding, unseenEndsText } from '@aeron/driver/internal-findings';
import { useState } from 'preact/hooks';
import { useFirst } from './parts.tsx';
import type { Scene } from './scene.ts';

export function Findings({
  scene: { findings, drivers, flows },
  onShow,
}: {
  scene: Scene;
  onShow: (finding: Finding) => void;
}) {
  const [hasNotices, setNotices] = useState(false);
  const problems = findings.filter(({ severity }) => severity !== 'notice');
  const noticeCount = findings.length - problems.length;
  const [shown, more] = useFirst(hasNotices ? findings : problems, 3);
  const unseen = unseenEndsText(flows);
  const placeOf = ({ driverId }: Finding) => {
    const driver = drivers.length > 1 ? drivers.find(({ id }) => id === driverId) : undefined;
    return driver && <code>{driverText(driver)}</code>;
  };
  if (drivers.length === 0 && findings.length === 0) {
    return null;
  }
  return (
    <section class={`card banner ${problems[0]?.severity ?? 'good'}`} aria-label="Findings">
      <header>
        <h2 aria-live="polite">
          {problems.length === 0 ? 'No problems found' : countText(problems.length, 'problem')}
        </h2>
        {noticeCount > 0 && (
          <button type="button" class="link" aria-expanded={hasNotices} onClick={() => setNotices(!hasNotices)}>
            {countText(noticeCount, 'notice')}
          </button>
        )}
      </header>
      {shown.map((finding, index) => (
        <div class="finding" key={index}>
          <span class={`badge ${finding.severity}`}>{finding.severity}</span>
          <div>
            <p>
              <b>{finding.text}</b>
              <small>
                {finding.advice} {placeOf(finding)}
              </small>
            </p>
            {finding.symptoms && (
              <details class="symptoms">
                <summary>{countText(finding.symptoms.length, 'symptom')}</summary>
                <ul>
                  {finding.symptoms.map((symptom, at) => (
                    <li key={at}>
                      {symptom.text} {placeOf(symptom)}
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
      {unseen && <small>{unseen}</small>}
    </section>
  );
}
