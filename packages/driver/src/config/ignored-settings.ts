// SPDX-License-Identifier: Apache-2.0
/**
 * Settings of the Java and C drivers that have no effect here. At startup, the driver reports any of them that are set.
 */
import { ignored, settingsTable, text } from '@aeron/core/internal';

const NO_PINNING = 'Node cannot pin threads to cores; taskset pins the process';
const NO_C_CODE = 'aeron.driver.suppliers.module loads such code';
const NO_BINDINGS = 'aeron.driver.datagram.transport selects the transport';
const NO_EXECUTOR = 'the native-resource agent does that work';
const ONLY_JVM = 'it applies only to a JVM';

export const ignoredSettings = settingsTable(
  {
    conductorCpuAffinity: ignored(
      text({ property: 'aeron.conductor.cpu.affinity', doc: 'Core of the conductor.' }),
      NO_PINNING,
      '-1',
    ),
    senderCpuAffinity: ignored(
      text({ property: 'aeron.sender.cpu.affinity', doc: 'Core of the sender.' }),
      NO_PINNING,
      '-1',
    ),
    receiverCpuAffinity: ignored(
      text({ property: 'aeron.receiver.cpu.affinity', doc: 'Core of the receiver.' }),
      NO_PINNING,
      '-1',
    ),
    nativeResourceAgentCpuAffinity: ignored(
      text({ property: 'aeron.driver.native.resource.agent.cpu.affinity', doc: 'Core of the native-resource agent.' }),
      NO_PINNING,
      '-1',
    ),
    cpusetAffinity: ignored(
      text({ property: 'aeron.driver.cpuset.affinity', doc: 'Pins threads within a cpuset.' }),
      NO_PINNING,
      'false',
    ),
    cpusetWarningsAsErrors: ignored(
      text({ property: 'aeron.driver.cpuset.warnings.as.errors', doc: 'Treats cpuset warnings as errors.' }),
      NO_PINNING,
      'false',
    ),
    dynamicLibraries: ignored(
      text({ property: 'aeron.driver.dynamic.libraries', doc: 'C libraries to load.' }),
      NO_C_CODE,
    ),
    agentOnStartFunction: ignored(
      text({ property: 'aeron.agent.on.start.function', doc: 'C function for new threads.' }),
      NO_C_CODE,
    ),
    transportBindingsMedia: ignored(
      text({ property: 'aeron.udp.channel.transport.bindings.media', doc: 'C transport of channels.' }),
      NO_BINDINGS,
      'default',
    ),
    conductorTransportBindingsMedia: ignored(
      text({
        property: 'aeron.conductor.udp.channel.transport.bindings.media',
        doc: 'C transport of the name resolver.',
      }),
      NO_BINDINGS,
      'default',
    ),
    senderIoVectorCapacity: ignored(
      text({ property: 'aeron.sender.io.vector.capacity', doc: 'Datagrams per send call.' }),
      'the transport chooses the batch size, up to 64 datagrams',
    ),
    csvLookupTableArgs: ignored(
      text({ property: 'aeron.name.resolver.csv.lookup.table.args', doc: 'Name lookup table.' }),
      'aeron.name.resolver.init.args holds the table',
    ),
    asyncExecutorEnabled: ignored(
      text({ property: 'aeron.driver.async.executor.enabled', doc: 'Enables the executor of slow tasks.' }),
      NO_EXECUTOR,
      'true',
    ),
    asyncExecutorThreads: ignored(
      text({ property: 'aeron.driver.async.executor.threads', doc: 'Threads for slow tasks.' }),
      NO_EXECUTOR,
      '1',
    ),
    asyncExecutorIdleStrategy: ignored(
      text({ property: 'aeron.driver.async.executor.idle.strategy', doc: 'Idle strategy for slow tasks.' }),
      NO_EXECUTOR,
    ),
    minFlowControlReceiverTimeout: ignored(
      text({ property: 'aeron.MinMulticastFlowControl.receiverTimeout', doc: 'Timeout for inactive receivers.' }),
      'Aeron replaced it with aeron.flow.control.receiver.timeout',
    ),
    enableExperimentalFeatures: ignored(
      text({ property: 'aeron.enable.experimental.features', doc: 'Enables experimental features.' }),
      'no feature depends on it',
      'false',
    ),
    secureRandomAlgorithm: ignored(
      text({ property: 'aeron.secure.random.algorithm', doc: 'Source of random numbers.' }),
      ONLY_JVM,
    ),
    useWindowsHighResTimer: ignored(
      text({ property: 'aeron.use.windows.high.res.timer', doc: 'Finer timers on Windows.' }),
      ONLY_JVM,
      'false',
    ),
    disableBoundsChecks: ignored(
      text({ property: 'agrona.disable.bounds.checks', doc: 'Skips the bounds checks of buffers.' }),
      ONLY_JVM,
      'false',
    ),
  },
  'Settings without effect',
);
