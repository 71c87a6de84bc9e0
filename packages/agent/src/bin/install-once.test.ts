// SPDX-License-Identifier: Apache-2.0
import { collectSettings, readsProperties } from './install-once.ts';

describe('the settings of event logging', () => {
  it('come from the command line, then the environment, as in aeronmd', () => {
    const environment = { AERON_EVENT_LOG: 'admin', AERON_EVENT_BUFFER_LENGTH: '1m', HOME: '/' };
    const args = [
      '-Daeron.event.log=all',
      '-D',
      'aeron.event.buffer.length=',
      '-Daeron.dir=/a',
      'aeron.event.log.style=json',
    ];
    expect(collectSettings(args, environment)).toEqual({
      environment: { AERON_EVENT_LOG: 'all', AERON_EVENT_BUFFER_LENGTH: '', HOME: '/' },
      properties: { 'aeron.event.log': 'all', 'aeron.event.buffer.length': '' },
    });
  });

  it.each([
    [['aeronmd', 'driver.properties'], true],
    [['/a/node_modules/.bin/aeronmd', '-D', 'aeron.dir=/a', 'http://host/driver.properties'], true],
    [['/a/dist/bin/aeronmd.js', '-Daeron.dir=/a', '-D', 'aeron.event.log=all'], false],
    [['aeronmd', '-v'], false],
    [['/a/server.js', 'driver.properties'], false],
    [[], false],
  ])('are complete immediately unless aeronmd reads properties files first: %j', (args, expected) => {
    expect(readsProperties(['node', ...args])).toBe(expected);
  });
});
