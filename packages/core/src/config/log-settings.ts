// SPDX-License-Identifier: Apache-2.0
import { LOG_LEVELS } from '../log/component-logger.ts';
import { choice } from './setting-kinds.ts';
import { settingsTable } from './settings.ts';

/** The settings of the log of a server program, and of `serve` without a `logger`. */
export const logSettings = settingsTable({
  logLevel: choice(LOG_LEVELS, {
    property: 'aeron.log.level',
    default: 'info',
    doc: 'Logs from info, warn or error up.',
  }),
  logFormat: choice(['text', 'json'], { property: 'aeron.log.format', default: 'text', doc: 'Logs as text or json.' }),
});
