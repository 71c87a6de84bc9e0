// SPDX-License-Identifier: Apache-2.0
/** The settings for the archive's threads and idle strategies. */
import {
  boolean,
  choice,
  duration,
  idleStrategyArgsSetting,
  idleStrategySetting,
  settingsTable,
} from '@aeron/core/internal';

const ARCHIVE_THREADING_MODES = ['DEDICATED', 'SHARED', 'INVOKER'] as const;

const IDLE_STRATEGY_PROPERTY = 'aeron.archive.idle.strategy';
const RECORDER_IDLE_PROPERTY = 'aeron.archive.recorder.idle.strategy';
const REPLAYER_IDLE_PROPERTY = 'aeron.archive.replayer.idle.strategy';

const cycleThresholdSetting = (agent: string) =>
  duration({
    property: `aeron.archive.${agent}.cycle.threshold`,
    default: '100ms',
    doc: `Duty cycle threshold of the ${agent}. A longer cycle is counted as a stall.`,
  });

export const threadSettings = settingsTable(
  {
    threadingMode: choice(ARCHIVE_THREADING_MODES, {
      property: 'aeron.archive.threading.mode',
      default: 'DEDICATED',
      doc:
        'DEDICATED has a thread for each agent: conductor, recorder and replayer. SHARED runs all agents in one thread. INVOKER has no threads: ' +
        'the application calls the invoker.',
    }),
    threadNaming: choice(['classic', 'new'], {
      property: 'aeron.thread.naming',
      default: 'classic',
      doc: 'Names of the threads: classic (archive-conductor) or new (aeron-ar-cnd).',
    }),
    idleStrategy: idleStrategySetting(IDLE_STRATEGY_PROPERTY, 'wake', 'the conductor thread (or the shared thread)'),
    idleStrategyInitArgs: idleStrategyArgsSetting(IDLE_STRATEGY_PROPERTY),
    recorderIdleStrategy: idleStrategySetting(RECORDER_IDLE_PROPERTY, undefined, 'the recorder thread'),
    recorderIdleStrategyInitArgs: idleStrategyArgsSetting(RECORDER_IDLE_PROPERTY),
    replayerIdleStrategy: idleStrategySetting(REPLAYER_IDLE_PROPERTY, undefined, 'the replayer thread'),
    replayerIdleStrategyInitArgs: idleStrategyArgsSetting(REPLAYER_IDLE_PROPERTY),
    conductorCycleThresholdNs: cycleThresholdSetting('conductor'),
    recorderCycleThresholdNs: cycleThresholdSetting('recorder'),
    replayerCycleThresholdNs: cycleThresholdSetting('replayer'),
    printConfiguration: boolean({
      property: 'aeron.print.configuration',
      default: false,
      doc: 'Print the effective settings when the archive starts.',
    }),
  },
  'Threads',
);
