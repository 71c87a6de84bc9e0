// SPDX-License-Identifier: Apache-2.0
/**
 * The settings of a client that are plain data, one row each. Types, validation and documentation follow from the rows.
 * Handlers, strategies and the platform are in client-options.ts.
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
      doc: 'Directory of the media driver. By default /dev/shm/aeron-<user> on Linux, and aeron-<user> in the temporary directory elsewhere.',
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      isBasic: true,
      debugFactor: 1e-6,
      default: '10s',
      min: '1ms',
      doc: 'How long to wait for the driver: for its start, for its answers, and for its next heartbeat. A number without a unit is ms.',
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
      doc: 'How long the conductor sleeps when idle, and how often it checks timeouts. With a driver that wakes it, it sleeps for a quarter of the keep-alive interval if that is longer.',
    }),
    keepAliveIntervalNs: duration({
      default: '500ms',
      min: '1ms',
      doc: 'How often the client writes its heartbeat and checks the driver’s.',
    }),
    resourceLingerDurationNs: duration({
      property: 'aeron.client.resource.linger.duration',
      default: '3s',
      doc: 'How long a log stays mapped after its image has gone or the client has closed because of an error.',
    }),
    closeTimeoutNs: duration({
      property: 'aeron.client.close.timeout',
      doc: 'How long closing waits until the connected receivers have what was offered. By default 3 s, and 0 with `useConductorAgentInvoker`.',
    }),
    closeLingerDurationNs: duration({
      property: 'aeron.client.close.linger.duration',
      default: '0ns',
      doc: 'How long `close` waits before it unmaps the logs.',
    }),
    preTouchMappedMemory: boolean({
      property: 'aeron.pre.touch.mapped.memory',
      environment: 'AERON_CLIENT_PRE_TOUCH_MAPPED_MEMORY',
      default: false,
      doc: 'Touch every page of a log after mapping it, so that no later access causes a page fault. The sparse logs of `aeronmd` are left out, because they may use only memory that is booked.',
    }),
    enableExperimentalFeatures: ignored(
      boolean({
        property: 'aeron.enable.experimental.features',
        doc: 'Allows the experimental features of Java Aeron.',
      }),
      'no feature depends on it',
      'false',
    ),
    fallbackLogger: choice(['stderr', 'stdout', 'no_op'], {
      property: 'aeron.fallback.logger',
      default: 'stderr',
      doc: 'Where to print errors when there is neither an error handler nor a listener, and notices of ignored settings.',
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
