// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadProperties, type ProgramSettings, setProperty } from './program-settings.ts';

function newSettings(environment: Record<string, string> = {}): ProgramSettings {
  return { environment: { ...environment }, properties: {} };
}

describe('setProperty', () => {
  it('replaces the environment variable', () => {
    const settings = newSettings({ AERON_DIR: '/old' });
    setProperty(settings, 'aeron.dir', '/new');
    expect(settings).toEqual({ environment: { AERON_DIR: '/new' }, properties: { 'aeron.dir': '/new' } });
  });

  it('unsets the property if the value is empty', () => {
    const settings = newSettings({ AERON_DIR: '/old' });
    setProperty(settings, 'aeron.dir', '');
    expect(settings.environment['AERON_DIR']).toBeUndefined();
  });

  it('accepts the name of the environment variable', () => {
    const settings = newSettings();
    setProperty(settings, 'AERON_DIR', '/new');
    expect(settings.environment['AERON_DIR']).toBe('/new');
  });
});

describe('loadProperties', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-properties-'));
  const path = join(directory, 'driver.properties');
  beforeAll(() => writeFileSync(path, '# settings\naeron.dir=/from/file\naeron.mtu.length:4k\n'));
  afterAll(() => rmSync(directory, { recursive: true }));

  it.each([
    ['path', path],
    ['file URL', pathToFileURL(path).href],
  ])('reads a file by its %s', async (_name, source) => {
    const settings = newSettings();
    await loadProperties(settings, source);
    expect(settings.environment).toEqual({ AERON_DIR: '/from/file', AERON_MTU_LENGTH: '4k' });
  });

  it('reads a preset by its name if there is no such file', async () => {
    const settings = newSettings();
    const presets = pathToFileURL(`${directory}/`);
    await loadProperties(settings, 'driver.properties', presets);
    expect(settings.properties).toMatchObject({ 'aeron.mtu.length': '4k' });
    await expect(loadProperties(newSettings(), './driver.properties', presets)).rejects.toThrow(/ENOENT/);
    const missing = loadProperties(newSettings(), 'none.properties', presets);
    await expect(missing).rejects.toThrow(/source=none\.properties: ENOENT/);
  });

  it('names a missing or malformed file', async () => {
    await expect(loadProperties(newSettings(), join(directory, 'none'))).rejects.toThrow(/source=.*none: ENOENT/);
    const bad = join(directory, 'bad.properties');
    writeFileSync(bad, 'aeron.dir\n');
    await expect(loadProperties(newSettings(), bad)).rejects.toThrow(/bad\.properties line=1/);
  });
});

describe('loadProperties from a web server', () => {
  let server: Server;
  let base = '';
  beforeAll(async () => {
    server = createServer((request, response) => {
      if (request.url === '/good') {
        response.end('aeron.dir=/from/web');
        return;
      }
      response.writeHead(request.url === '/missing' ? 404 : 302, {
        location: request.url === '/moved' ? '/good' : '/round',
      });
      response.end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(async () => {
    await new Promise((resolve) => server.close(resolve));
  });

  it.each(['/good', '/moved'])('reads %s', async (path) => {
    const settings = newSettings();
    await loadProperties(settings, base + path);
    expect(settings.properties['aeron.dir']).toBe('/from/web');
  });

  it.each([
    ['/missing', 'status 404'],
    ['/round', 'too many redirects'],
  ])('rejects %s: %s', async (path, reason) => {
    await expect(loadProperties(newSettings(), base + path)).rejects.toThrow(reason);
  });

  it('names the reason if there is no server', async () => {
    await expect(loadProperties(newSettings(), 'http://127.0.0.1:1/x')).rejects.toThrow(/ECONNREFUSED|bad port/);
  });
});
