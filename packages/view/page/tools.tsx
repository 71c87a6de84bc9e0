// SPDX-License-Identifier: Apache-2.0
/** The buttons at the top: range, pause, snapshot files and theme. */
import type { ComponentChildren } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { FIVE_MINUTES_MS, HOUR_MS } from '../src/snapshot/snapshot.ts';
import { formatClockTime } from './parts.tsx';
import type { Source } from './use-source.ts';
import { useUrlState } from './use-url-state.ts';
import { TimeAxis } from './view-model.ts';

export function Tools({ source, timeMs, children }: { source: Source; timeMs: number; children: ComponentChildren }) {
  const { zoomTo } = useContext(TimeAxis);
  const dialog = useRef<HTMLDialogElement>(null);
  const picker = useRef<HTMLInputElement>(null);
  const [isRedacting, setRedacting] = useState(true);
  const [theme, setTheme] = useUrlState('theme');
  useLayoutEffect(() => {
    document.documentElement.style.colorScheme = theme;
  }, [theme]);
  const { mode, outage } = source;
  const state = {
    live: outage === undefined ? 'Live' : 'Offline',
    paused: `Paused at ${formatClockTime(timeMs)}`,
    file: `Snapshot of ${new Date(timeMs).toLocaleString()}`,
  }[mode];
  const open = (input: HTMLInputElement): void => {
    const file = input.files?.[0];
    if (file !== undefined) {
      zoomTo();
      void source.open(file);
    }
    input.value = '';
  };
  const togglePause = (): void => {
    if (mode !== 'live') {
      zoomTo();
    }
    source.togglePause();
  };
  return (
    <>
      <span role="status" class={`badge ${state === 'Live' ? 'good' : 'warning'}`}>
        {state}
      </span>
      <div class="tools">
        <button type="button" onClick={togglePause}>
          {mode === 'live' ? 'Pause' : 'Go live'}
        </button>
        {children}
        <button type="button" onClick={() => dialog.current?.showModal()}>
          Save
        </button>
        <button type="button" onClick={() => picker.current?.click()}>
          Open
        </button>
        <button
          type="button"
          aria-label="Switch between light and dark mode"
          onClick={() => setTheme(otherTheme(theme))}
        >
          <span class="half-moon" />
        </button>
        <input ref={picker} hidden type="file" accept=".json" onChange={(event) => open(event.currentTarget)} />
        <dialog ref={dialog} class="card" aria-label="Save a snapshot">
          <form method="dialog">
            <h2>Save a snapshot</h2>
            <p>
              The file holds everything on this page, with the plots. Any aeron-view can open it. It contains no
              messages.
            </p>
            <label>
              <input type="checkbox" checked={isRedacting} onChange={() => setRedacting(!isRedacting)} /> Remove
              addresses, paths, names and error messages
            </label>
            <div class="tools">
              <button type="submit">Cancel</button>
              <button type="submit" class="primary" onClick={() => source.save(!isRedacting)}>
                Save file
              </button>
            </div>
          </form>
        </dialog>
      </div>
    </>
  );
}

export function RangeButtons({
  lengthMs,
  onLength,
}: {
  lengthMs: number | undefined;
  onLength: (lengthMs: number) => void;
}) {
  const {
    range: [fromMs, toMs],
    zoomTo,
  } = useContext(TimeAxis);
  const halfMs = Math.max((toMs - fromMs) / 2, 2000);
  const choose = (chosenMs: number): void => {
    zoomTo();
    onLength(chosenMs);
  };
  return (
    <fieldset aria-label="Range of the plots">
      <button type="button" aria-pressed={lengthMs === FIVE_MINUTES_MS} onClick={() => choose(FIVE_MINUTES_MS)}>
        5 min
      </button>
      <button type="button" aria-pressed={lengthMs === HOUR_MS} onClick={() => choose(HOUR_MS)}>
        1 h
      </button>
      <button
        type="button"
        aria-pressed={lengthMs === undefined}
        title="Or drag across a plot"
        onClick={() => zoomTo([toMs - halfMs, toMs])}
      >
        Zoom
      </button>
      {lengthMs === undefined && (
        <>
          <button type="button" aria-label="Earlier" onClick={() => zoomTo([fromMs - halfMs, toMs - halfMs])}>
            ‹
          </button>
          <button type="button" aria-label="Later" onClick={() => zoomTo([fromMs + halfMs, toMs + halfMs])}>
            ›
          </button>
        </>
      )}
    </fieldset>
  );
}

function otherTheme(theme: string): string {
  const isDark = theme === '' ? matchMedia('(prefers-color-scheme: dark)').matches : theme === 'dark';
  return isDark ? 'light' : 'dark';
}
