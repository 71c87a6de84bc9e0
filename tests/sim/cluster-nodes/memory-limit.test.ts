// SPDX-License-Identifier: Apache-2.0
/** Members under a memory limit. tests/sim/memory has the tests of the driver alone. */
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { planMembers } from '../../../packages/cluster/src/launcher/port-plan.ts';
import { expectService } from './expect-service.ts';
import { createTally as service } from './tally-service.ts';

const MIB = 2 ** 20;
const aeronDirectoryName = '/dev/shm/aeron';

const sharedMemoryOf = ({ world }: SimulatedCluster) => world.host('node0').disk.volumeOf(aeronDirectoryName);
const limitTo = (limitMiB: number) => (cluster: SimulatedCluster) => {
  sharedMemoryOf(cluster).memoryLimitBytes = limitMiB * MIB;
};

it('a member restarts under a limit that is lower than the length of its log', () =>
  simulate({ service, nodes: 1, properties: { 'aeron.cluster.log.channel': undefined } }, async (cluster) => {
    await expectService(cluster, await cluster.connect());
    cluster.leader?.kill();
    limitTo(160)(cluster);
    await cluster.recover();
    await expectService(cluster, await cluster.connect());
  }));

it('refused clients of cluster and archive learn the limit, and existing sessions go on', () =>
  simulate({ service, nodes: 1, stepMs: 8, prepare: limitTo(128) }, async (cluster) => {
    const first = await cluster.connect();
    sharedMemoryOf(cluster).used += 34 * MIB;
    await expect(cluster.connect()).rejects.toThrow('memoryLimit=128m');
    const platform = cluster.world.platform('clients');
    const connecting = AeronArchive.connect({
      platform,
      aeron: await Aeron.connect({ platform, aeronDirectoryName }),
      controlRequestChannel: `aeron:udp?endpoint=${planMembers(['node0'])[0]?.archiveEndpoint}`,
      controlResponseChannel: 'aeron:udp?endpoint=clients:0',
    });
    await expect(connecting).rejects.toThrow('memoryLimit=128m');
    await expectService(cluster, first);
  }));

it('sessions fit a limit at the rate of 1,200 for 2 GiB, and the first refused one learns the limit', () =>
  simulate(
    {
      service,
      nodes: 1,
      stepMs: 32,
      prepare: limitTo(96),
      properties: { 'aeron.cluster.peer.max.sessions': '1200', 'aeron.term.buffer.length': '512k' },
    },
    async (cluster) => {
      const { aeron, config } = await cluster.connect();
      let count = 1;
      const connectAll = async (): Promise<void> => {
        for (; ; count++) {
          await cluster.connect({ aeron, platform: config.platform });
        }
      };
      await expect(connectAll()).rejects.toThrow('memoryLimit=96m');
      expect(count).toBeGreaterThan((1200 * 96) / 2048);
    },
  ));
