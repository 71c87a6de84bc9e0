// SPDX-License-Identifier: Apache-2.0
/** Both invariants of the scenario `storage` must be able to fail. Each test breaks the product. */
import { StorageReserve } from '@aeron/cluster/module/operating/storage-reserve';
import { CLUSTER_COMMANDS } from '@aeron/cluster/tools/commands';
import { COMMANDS as TOPIC_COMMANDS } from '@aeron/topics/tool/commands';
import type { EpisodeName } from './plan.ts';
import { StorageRun } from './storage-run.ts';

const RUN_TIMEOUT_MS = 300_000;

function commandOf<Command>(commands: Readonly<Record<string, Command>>, name: string): Command {
  return commands[name] as Command;
}

function ignoreThePoint(): void {
  const command = commandOf(CLUSTER_COMMANDS, 'restore');
  const { run } = command;
  jest
    .spyOn(command, 'run')
    .mockImplementation((call, args) =>
      run({ ...call, settings: { ...call.settings, pointId: undefined, to: undefined } }, args),
    );
}

function hideTheLoss(): void {
  const command = commandOf(TOPIC_COMMANDS, 'accept-loss');
  const { run } = command;
  jest.spyOn(command, 'run').mockImplementation((call, name) => run({ ...call, print: async () => undefined }, name));
}

const SABOTAGES: readonly (readonly [string, EpisodeName, RegExp, () => unknown])[] = [
  [
    'a restore that ignores its point',
    'mistaken-deletion',
    /a complete point does not restore.*missing=precious/,
    ignoreThePoint,
  ],
  [
    'a command that loses more than it says',
    'corrupt-all',
    /service cannot be restored.*messages are lost/,
    hideTheLoss,
  ],
  [
    'a command that does nothing',
    'corrupt-all',
    /service cannot be restored: the topic is corrupt/,
    () => jest.spyOn(commandOf(TOPIC_COMMANDS, 'accept-loss'), 'run').mockResolvedValue(),
  ],
  [
    'a leader that ignores the disks',
    'fill-by-publishing',
    /service cannot be restored/,
    () => jest.spyOn(StorageReserve.prototype, 'decide').mockReturnValue(),
  ],
];

afterEach(() => jest.restoreAllMocks());

it.each(SABOTAGES)(
  'finds %s',
  async (_, episode, finding, sabotage) => {
    // Not each seed loses messages, because some have a backup.
    const runSeeds = async (): Promise<void> => {
      for (let seed = 1; seed <= 8; seed++) {
        await new StorageRun(seed, { nodes: 1, episodes: [episode], hasCrashes: false, hasPrograms: false }).run();
      }
    };
    sabotage();
    await expect(runSeeds()).rejects.toThrow(finding);
  },
  RUN_TIMEOUT_MS,
);
