// SPDX-License-Identifier: Apache-2.0
import { LOG_LEVELS } from '../log/component-logger.ts';
import { choice } from './setting-kinds.ts';
import { settingsTable } from './settings.ts';

/** The logging settings of a server process, and of `serve` without a `logger`. */
export const logSettings = settingsTable({
  logLevel: choice(LOG_LEVELS, {
    property: 'aeron.log.level',
    default: 'info',
    doc: 'Minimum log level: info, warn or error.',
  }),
  logFormat: choice(['text', 'json'], {
    property: 'aeron.log.format',
    default: 'text',
    doc: 'Log format: text or json.',
  }),
});
