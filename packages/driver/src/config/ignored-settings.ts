// SPDX-License-Identifier: Apache-2.0
/** Settings of the Java and C drivers that have no effect here. At startup, the driver reports any that are set. */
import { ignored, settingsTable, text } from '@aeron/core/internal';

const REASON_NO_CPU_PINNING = 'Node cannot pin threads to cores; use taskset to pin the process';
const REASON_NO_C_CODE = 'aeron.driver.suppliers.module is the way to load custom code';
const REASON_NO_BINDINGS = 'aeron.driver.datagram.transport selects the transport';
const REASON_NO_EXECUTOR = 'this driver always runs slow tasks in its native-resource agent';
const REASON_JVM_ONLY = 'it applies only to a JVM';

export const ignoredSettings = settingsTable(
  {
    conductorCpuAffinity: ignored(
      text({ property: 'aeron.conductor.cpu.affinity', doc: 'CPU core to which the conductor is pinned.' }),
      REASON_NO_CPU_PINNING,
      '-1',
    ),
    senderCpuAffinity: ignored(
      text({ property: 'aeron.sender.cpu.affinity', doc: 'CPU core to which the sender is pinned.' }),
      REASON_NO_CPU_PINNING,
      '-1',
    ),
    receiverCpuAffinity: ignored(
      text({ property: 'aeron.receiver.cpu.affinity', doc: 'CPU core to which the receiver is pinned.' }),
      REASON_NO_CPU_PINNING,
      '-1',
    ),
    nativeResourceAgentCpuAffinity: ignored(
      text({
        property: 'aeron.driver.native.resource.agent.cpu.affinity',
        doc: 'CPU core of the native-resource agent.',
      }),
      REASON_NO_CPU_PINNING,
      '-1',
    ),
    cpusetAffinity: ignored(
      text({ property: 'aeron.driver.cpuset.affinity', doc: 'Pins threads within a cpuset.' }),
      REASON_NO_CPU_PINNING,
      'false',
    ),
    cpusetWarningsAsErrors: ignored(
      text({ property: 'aeron.driver.cpuset.warnings.as.errors', doc: 'Treats cpuset warnings as errors.' }),
      REASON_NO_CPU_PINNING,
      'false',
    ),
    dynamicLibraries: ignored(
      text({ property: 'aeron.driver.dynamic.libraries', doc: 'C libraries to load.' }),
      REASON_NO_C_CODE,
    ),
    agentOnStartFunction: ignored(
      text({ property: 'aeron.agent.on.start.function', doc: 'C function called when a thread starts.' }),
      REASON_NO_C_CODE,
    ),
    transportBindingsMedia: ignored(
      text({
        property: 'aeron.udp.channel.transport.bindings.media',
        doc: 'UDP implementation that the C driver uses for channels.',
      }),
      REASON_NO_BINDINGS,
      'default',
    ),
    conductorTransportBindingsMedia: ignored(
      text({
        property: 'aeron.conductor.udp.channel.transport.bindings.media',
        doc: 'UDP implementation that the C driver uses for its name resolver.',
      }),
      REASON_NO_BINDINGS,
      'default',
    ),
    senderIoVectorCapacity: ignored(
      text({ property: 'aeron.sender.io.vector.capacity', doc: 'Datagrams per send call.' }),
      'the transport chooses the batch size, up to 64 datagrams',
    ),
    csvLookupTableArgs: ignored(
      text({ property: 'aeron.name.resolver.csv.lookup.table.args', doc: 'Name lookup table.' }),
      'the name lookup table is set in aeron.name.resolver.init.args',
    ),
    asyncExecutorEnabled: ignored(
      text({ property: 'aeron.driver.async.executor.enabled', doc: 'Enables the executor of slow tasks.' }),
      REASON_NO_EXECUTOR,
      'true',
    ),
    asyncExecutorThreads: ignored(
      text({ property: 'aeron.driver.async.executor.threads', doc: 'Threads for slow tasks.' }),
      REASON_NO_EXECUTOR,
      '1',
    ),
    asyncExecutorIdleStrategy: ignored(
      text({ property: 'aeron.driver.async.executor.idle.strategy', doc: 'Idle strategy for slow tasks.' }),
      REASON_NO_EXECUTOR,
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
      REASON_JVM_ONLY,
    ),
    useWindowsHighResTimer: ignored(
      text({ property: 'aeron.use.windows.high.res.timer', doc: 'Finer timers on Windows.' }),
      REASON_JVM_ONLY,
      'false',
    ),
    disableBoundsChecks: ignored(
      text({ property: 'agrona.disable.bounds.checks', doc: 'Skips the bounds checks of buffers.' }),
      REASON_JVM_ONLY,
      'false',
    ),
  },
  'Settings without effect',
);
