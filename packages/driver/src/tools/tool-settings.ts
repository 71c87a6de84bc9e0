// SPDX-License-Identifier: Apache-2.0
/** Settings of the tools. Options have precedence over properties (`-D`) and the environment. */
import { boolean, choice, settingsTable, size, text } from '@aeron/core/internal';
import { directorySettings } from '../config/directory-settings.ts';

/** How to find the driver. */
export const toolSettings = settingsTable({
  aeronDirectoryName: directorySettings.rows.aeronDirectoryName,
  mappingProvider: directorySettings.rows.mappingProvider,
});

/** The file that error-stat reads. */
export const errorStatSettings = settingsTable({
  errorFileName: text({
    property: 'aeron.samples.error.file.name',
    doc: 'File with an error log, instead of the driver’s.',
  }),
  errorFileOffset: size({
    property: 'aeron.samples.error.file.offset',
    default: '0',
    doc: 'Offset of the log in that file.',
  }),
});

/** How aeron-stat updates its output. The arguments of the tool can set the same. */
export const aeronStatSettings = settingsTable({
  updateMs: text({ doc: 'Time between updates in ms (default: 1000).' }),
  watch: text({ doc: 'false: print the counters once and exit (default: true).' }),
  explain: boolean({ default: false, doc: 'Watch the whole driver for 3 s, and say in plain words what is wrong.' }),
});

export const backlogStatSettings = settingsTable({
  all: boolean({ default: false, doc: 'Include IPC subscribers and spies.' }),
});

export const driverToolSettings = settingsTable({
  pid: boolean({ default: false, doc: 'Same as pid.' }),
  terminate: boolean({ default: false, doc: 'Same as terminate.' }),
});

/** Output format of log-inspector. */
export const logInspectorSettings = settingsTable({
  dataFormat: choice(['hex', 'ascii'], {
    property: 'aeron.log.inspector.data.format',
    default: 'hex',
    aliases: { 'us-ascii': 'ascii', us_ascii: 'ascii' },
    doc: 'Format of message bodies.',
  }),
  skipDefaultHeader: boolean({
    property: 'aeron.log.inspector.skipDefaultHeader',
    default: false,
    doc: 'Omit the default frame header.',
  }),
  scanOverZeroes: boolean({
    property: 'aeron.log.inspector.scanOverZeroes',
    default: false,
    doc: 'Search for frames after gaps.',
  }),
});
