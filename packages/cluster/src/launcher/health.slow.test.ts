// SPDX-License-Identifier: Apache-2.0
import { Aeron } from '@aeron/client';
import { testLogger } from '@aeron/core/testing';
import { HealthReader } from '@aeron/driver/health';
import { serviceCounter } from '../status/cluster-counter-details.ts';
import { Readiness } from '../status/readiness.ts';
import { simulate } from '../testing/kit/simulate.ts';
import { memberSubject } from './node-health.ts';

it('a member is ready only with a quorum, and healthy as long as it runs', () =>
  simulate({ service: () => ({ onSessionMessage: () => undefined }), nodes: 2 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const aeronDirectoryName = leader.properties['aeron.dir'] ?? '';
    const target = [aeronDirectoryName, memberSubject({ clusterId: 0, directories: [] })] as const;
    const platform = cluster.world.platform(leader.host.name);
    const aeron = await Aeron.connect({ platform, aeronDirectoryName });
    const details = serviceCounter('PROBLEMS', 0, 1);
    const lines: string[] = [];
    const readiness = new Readiness(
      await aeron.addCounter(details.typeId, details),
      testLogger((line) => lines.push(line)),
    );
    let mapperUses = 0;
    const reader = new HealthReader(
      {
        ...platform,
        get mapper() {
          mapperUses++;
          return platform.mapper;
        },
      },
      ...target,
    );
    const read = () => reader.read();
    readiness.report('disk', 'STORAGE_SPACE', 'the disk is full');
    readiness.report('disk', 'STORAGE_SPACE', 'the disk is full');
    expect(read()).toMatchObject({ isHealthy: true, isReady: false, problem: 'the disk is full [STORAGE_SPACE]' });
    mapperUses = 0;
    readiness.clear('disk');
    expect(lines).toEqual([
      'not ready, because the disk is full [STORAGE_SPACE]',
      expect.stringMatching(/^this problem is over: the disk is full \(problem=STORAGE_SPACE durationMs=\d+\)/),
    ]);
    await aeron.close();
    expect(read()).toMatchObject({ isHealthy: true, isReady: true, role: 'LEADER' });
    cluster.partition(leader);
    await cluster.until(() => leader.role === undefined);
    expect(read()).toMatchObject({ isHealthy: true, isReady: false });
    leader.kill();
    expect(read()).toEqual({ isHealthy: false, isReady: false, problem: 'the media driver does not run' });
    expect(mapperUses).toBe(0);
    await cluster.recover();
    expect(read()).toMatchObject({ isHealthy: true, isReady: true });
    leader.losePower();
    expect(new HealthReader(cluster.world.platform(leader.host.name), ...target).read().problem).toContain(
      'no CnC file',
    );
  }));
