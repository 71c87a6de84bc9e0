// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { settableLimits } from '@aeron/core/internal';
import { parseProperties, SimulatedWorld } from '@aeron/core/internal-testing';
import { driverSettings, resolveDriverConfig } from './driver-config.ts';
import { socketBufferProblems, socketBufferWarnings } from './socket-buffer-limits.ts';

const DIRECTORY = join(__dirname, '..', '..', 'presets');
const { host, files } = new SimulatedWorld(5).platform('host', { userName: 'ann' });

/**
 * The Linux defaults of net.core.rmem_default and related settings, doubled because Linux reports twice the set value.
 */
const AS_IT_COMES = 212_992;
const LINUX = settableLimits(
  { defaultReceive: AS_IT_COMES, maxReceive: 2 * AS_IT_COMES, defaultSend: AS_IT_COMES, maxSend: 2 * AS_IT_COMES },
  'linux',
);

describe.each(readdirSync(DIRECTORY))('the preset %s', (name) => {
  const properties = parseProperties(readFileSync(join(DIRECTORY, name), 'utf8'), name);

  it('contains only existing settings', () => {
    const known = Object.values(driverSettings.rows).map(({ property }) => property);
    expect(known).toEqual(expect.arrayContaining(Object.keys(properties)));
    expect(() => resolveDriverConfig({ properties }, { host, files })).not.toThrow();
  });

  it('works with the default limits of Linux', () => {
    const config = resolveDriverConfig({ properties }, { host, files });
    expect([...socketBufferProblems(config, LINUX), ...socketBufferWarnings(config, LINUX)]).toEqual([]);
  });
});
