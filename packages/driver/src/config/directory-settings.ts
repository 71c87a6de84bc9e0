// SPDX-License-Identifier: Apache-2.0
/** Settings for the driver's directory, its life cycle and diagnostics. */
import { boolean, choice, fileAccessSetting, integer, settingsTable, text } from '@aeron/core/internal';

export const directorySettings = settingsTable(
  {
    aeronDirectoryName: text({
      property: 'aeron.dir',
      doc: 'Directory that the driver and its clients share. Default: aeron-<user> in /dev/shm, or in the temporary directory if there is no /dev/shm.',
    }),
    fileAccess: fileAccessSetting,
    dirWarnIfExists: boolean({
      property: 'aeron.dir.warn.if.exists',
      default: false,
      doc: 'Prints a warning to stderr if the directory exists at start, with the age of the heartbeat in it.',
    }),
    dirDeleteOnStart: boolean({
      property: 'aeron.dir.delete.on.start',
      default: false,
      doc: 'Empties the directory at start, even if another driver is active in it.',
    }),
    dirDeleteOnShutdown: boolean({
      property: 'aeron.dir.delete.on.shutdown',
      default: false,
      doc: 'Deletes the directory when the driver closes.',
    }),
    driverTimeoutMs: integer({
      property: 'aeron.driver.timeout',
      default: 10_000,
      min: 0,
      doc: 'Another driver in the same directory is active if its heartbeat is not older than this. Unit: ms.',
    }),
    printConfiguration: boolean({
      property: 'aeron.print.configuration',
      default: false,
      doc: 'Prints all settings at start.',
    }),
    threadNaming: choice(['classic', 'new'], {
      property: 'aeron.thread.naming',
      default: 'classic',
      doc: 'Names of agents and threads, such as `driver-conductor` (classic) or `aeron-md-cnd` (new).',
    }),
    fallbackLogger: choice(['stderr', 'stdout', 'no_op'], {
      property: 'aeron.fallback.logger',
      default: 'stderr',
      doc: 'Where errors are printed if the error log is full.',
    }),
    mappingProvider: choice(['auto', 'koffi', 'mmap-io'], {
      property: 'aeron.mapping.provider',
      default: 'auto',
      doc: 'Module that maps files into memory. `auto` uses mmap-io if it is installed and suitable, else koffi.',
    }),
    terminationValidator: choice(['deny', 'allow'], {
      property: 'aeron.driver.termination.validator',
      default: 'deny',
      aliases: {
        'io.aeron.driver.DefaultDenyTerminationValidator': 'deny',
        'io.aeron.driver.DefaultAllowTerminationValidator': 'allow',
        aeron_driver_termination_validator_default_deny: 'deny',
        aeron_driver_termination_validator_default_allow: 'allow',
      },
      doc: 'Whether clients can stop the driver.',
    }),
  },
  'Directory and life cycle',
);
