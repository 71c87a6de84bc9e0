// SPDX-License-Identifier: Apache-2.0
/**
 * The table of a client's plain-data settings, with one row per setting. Types, validation and documentation are
 * derived from the rows. Handlers, strategies and the platform are in client-options.ts.
 *
 * @source aeron-client/Aeron.Context
 */
import {
  boolean,
  choice,
  debugTimeoutSetting,
  duration,
  durationInMs,
  ignored,
  type SettingsConfig,
  settingsTable,
  text,
} from '@aeron/core/internal';

export const MAX_CLIENT_NAME_LENGTH = 100;

/** The table of client settings. */
export const clientSettings = settingsTable(
  {
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: 'Directory of the driver. By default /dev/shm/aeron-<user> on Linux, and aeron-<user> in the temporary directory elsewhere.',
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      isBasic: true,
      debugFactor: 1e-6,
      default: '10s',
      min: '1ms',
      doc: 'How long the client waits for the driver to start, to respond to a command, or to update its heartbeat. A number without a unit is in ms.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the driver timeout'),
    clientName: text({
      property: 'aeron.client.name',
      isBasic: true,
      default: '',
      maxLength: MAX_CLIENT_NAME_LENGTH,
      doc: 'Name of this client. It appears in the label of the heartbeat counter, in log lines and in the tools. By default, it is the file name of the entry script.',
    }),
    idleSleepDurationNs: duration({
      property: 'aeron.client.idle.sleep.duration',
      default: '16ms',
      max: '1s',
      doc: 'How long an idle client sleeps between checks for driver events and timeouts. A client that the driver can wake sleeps for at least 1/4 of the keep-alive interval.',
    }),
    keepAliveIntervalNs: duration({
      default: '500ms',
      min: '1ms',
      doc: 'How often the client writes its heartbeat and checks the driver’s heartbeat.',
    }),
    resourceLingerDurationNs: duration({
      property: 'aeron.client.resource.linger.duration',
      default: '3s',
      doc: 'How long the shared memory of a stream stays mapped after its publisher disconnects, or after the client closes because of an error.',
    }),
    closeTimeoutNs: duration({
      property: 'aeron.client.close.timeout',
      doc: 'Maximum time that `close` waits for connected receivers to receive all offered messages. The default is 3 s, or 0 if `useConductorAgentInvoker` is set.',
    }),
    closeLingerDurationNs: duration({
      property: 'aeron.client.close.linger.duration',
      default: '0ns',
      doc: 'How long `close` waits before it unmaps the log buffers.',
    }),
    preTouchMappedMemory: boolean({
      property: 'aeron.pre.touch.mapped.memory',
      environment: 'AERON_CLIENT_PRE_TOUCH_MAPPED_MEMORY',
      default: false,
      doc: 'Touches every page of a new log buffer, to avoid later page faults. Sparse log buffers that `aeronmd` creates are exempt, because that could exceed their reserved memory.',
    }),
    enableExperimentalFeatures: ignored(
      boolean({
        property: 'aeron.enable.experimental.features',
        doc: 'Enables the experimental features of Java Aeron.',
      }),
      'no feature depends on it',
      'false',
    ),
    fallbackLogger: choice(['stderr', 'stdout', 'no_op'], {
      property: 'aeron.fallback.logger',
      default: 'stderr',
      doc: 'Where to print warnings about ignored settings. Errors are printed there too if there is no error handler and no error listener.',
    }),
    printConfiguration: boolean({
      property: 'aeron.print.configuration',
      default: false,
      doc: 'Print all settings when the client connects.',
    }),
  },
  'Client',
);

/** The resolved settings of a client, frozen. */
export type ClientSettings = SettingsConfig<typeof clientSettings>;
