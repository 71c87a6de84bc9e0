// SPDX-License-Identifier: Apache-2.0
/** The generated pages of docs/reference, by file name. */
import { callsPage } from './calls-page.ts';
import { channelsPage } from './channels-page.ts';
import { countersPage } from './counters-page.ts';
import { diagnosticsPage } from './diagnostics-page.ts';
import { errorsPage } from './errors-page.ts';
import { eventsPage } from './events-page.ts';
import { javaPage } from './java-page.ts';
import { limitsPage } from './limits-page.ts';
import { settingsPage } from './settings-page.ts';

export const PAGES: Readonly<Record<string, () => string>> = {
  'CALLS.md': callsPage,
  'CHANNELS.md': channelsPage,
  'CONFIG.md': settingsPage,
  'COUNTERS.md': countersPage,
  'DIAGNOSTICS.md': diagnosticsPage,
  'ERRORS.md': errorsPage,
  'EVENTS.md': eventsPage,
  'JAVA.md': javaPage,
  'LIMITS.md': limitsPage,
};
