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
    doc: `Time that one iteration of the archive ${agent}'s loop may take without counting as a stall.`,
  });

export const threadSettings = settingsTable(
  {
    threadingMode: choice(ARCHIVE_THREADING_MODES, {
      property: 'aeron.archive.threading.mode',
      default: 'DEDICATED',
      doc: 'DEDICATED gives the conductor, recorder and replayer a thread each. SHARED runs all three in one thread. With INVOKER, the application calls the invoker in a loop instead.',
    }),
    threadNaming: choice(['classic', 'new'], {
      property: 'aeron.thread.naming',
      default: 'classic',
      doc: 'Naming style for the archive threads, either classic (such as archive-conductor) or new (such as aeron-ar-cnd).',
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
