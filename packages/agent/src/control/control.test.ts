// SPDX-License-Identifier: Apache-2.0
import { EventCatalogue, EventMemory } from '@aeron/codecs/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { sendControlRequest } from './control-client.ts';
import { ControlFile, controlFilePath } from './control-file.ts';
import type { ControlRequest } from './control-messages.ts';
import { ControlServer } from './control-server.ts';

const DIRECTORY = '/dev/shm/aeron-test';

function createFixture() {
  const world = new SimulatedWorld(1);
  world.host('here');
  const driver = world.platform('here');
  const tool = world.platform('here');
  driver.files.createDirectories(DIRECTORY);
  const memory = EventMemory.create(64 * 1024);
  const errors: string[] = [];
  const server = new ControlServer({
    memory,
    platform: driver,
    catalogue: new EventCatalogue(),
    output: 'a.log',
    malformedCount: () => 0,
    onError: (error) => errors.push(error.message),
  });
  const index = memory.openDirectory(DIRECTORY);
  server.doWork();
  return { world, driver, tool, memory, server, errors, index };
}

type Fixture = ReturnType<typeof createFixture>;

async function call(fixture: Fixture, request: Partial<ControlRequest>, platform: SimulatedPlatform = fixture.tool) {
  const requested = { action: 'status', component: 'driver', events: 'all', ...request } as const;
  let settled = false;
  const response = sendControlRequest({ platform, aeronDirectory: DIRECTORY, timeoutMs: 3000 }, requested).finally(
    () => {
      settled = true;
    },
  );
  response.catch(() => undefined);
  for (let i = 0; i < 2000 && !settled; i++) {
    fixture.server.doWork();
    fixture.world.step(10_000_000);
    await new Promise(setImmediate);
  }
  return response;
}

const driverNames = (response: { components: readonly { component: string; events: readonly string[] }[] }) =>
  response.components.find(({ component }) => component === 'DRIVER')?.events;

describe('control of event logging', () => {
  it('adds, replaces and removes events, and reports the selection', async () => {
    const fixture = createFixture();
    expect(driverNames(await call(fixture, {}))).toEqual([]);
    expect(driverNames(await call(fixture, { action: 'on', events: 'RESEND' }))).toEqual(['RESEND']);
    expect(driverNames(await call(fixture, { action: 'on', events: '54' }))).toEqual(['NAK_SENT', 'RESEND']);
    expect(driverNames(await call(fixture, { action: 'set', events: 'FRAME_IN' }))).toEqual(['FRAME_IN']);
    const archive = await call(fixture, { action: 'on', component: 'Archive', events: 'CATALOG_RESIZE' });
    expect(archive.components.map(({ events }) => events.length)).toEqual([1, 1, 0]);
    expect(await call(fixture, { action: 'off' })).toMatchObject({ pid: fixture.driver.host.pid, output: 'a.log' });
    expect(fixture.memory.enabled(0).every((bits) => bits === 0)).toBe(true);
  });

  it('rejects an invalid request and changes nothing', async () => {
    const fixture = createFixture();
    await call(fixture, { action: 'on', events: 'RESEND' });
    await expect(call(fixture, { action: 'on', events: 'RESEND,NOPE,9' })).rejects.toThrow(
      'unknown event code: NOPE, 9',
    );
    await expect(call(fixture, { action: 'on', component: 'nobody' })).rejects.toThrow(
      'unknown component: nobody; expected one of driver, archive, cluster',
    );
    expect(driverNames(await call(fixture, {}))).toEqual(['RESEND']);
  });

  it('fails when no process with event logging uses the directory', async () => {
    const fixture = createFixture();
    const { tool } = fixture;
    await expect(
      sendControlRequest(
        { platform: tool, aeronDirectory: '/dev/shm/none', timeoutMs: 10 },
        {
          action: 'status',
          component: 'driver',
          events: '',
        },
      ),
    ).rejects.toThrow('no process with event logging found: aeron.dir=/dev/shm/none; start the driver with');
    fixture.driver.crash();
    await expect(call(fixture, {}).catch((error) => Promise.reject(error))).rejects.toThrow('process exited: pid=');
  });

  it('times out when the process does not reply', async () => {
    const fixture = createFixture();
    const { world, tool } = fixture;
    const response = sendControlRequest(
      { platform: tool, aeronDirectory: DIRECTORY, timeoutMs: 100 },
      {
        action: 'status',
        component: 'driver',
        events: '',
      },
    );
    response.catch(() => undefined);
    for (let i = 0; i < 50; i++) {
      world.step(10_000_000);
      await new Promise(setImmediate);
    }
    await expect(response).rejects.toThrow(
      'event control request timed out because the target process did not respond: aeron.dir=/dev/shm/aeron-test timeoutMs=100',
    );
  });

  it('survives half-written requests and garbage', async () => {
    const fixture = createFixture();
    const file = ControlFile.open(fixture.tool, DIRECTORY);
    file.casRequestGeneration(0, 1); // its writer was killed here
    expect(driverNames(await call(fixture, { action: 'on', events: 'RESEND' }))).toEqual(['RESEND']);
    for (const garbage of ['', 'no json', '[]', '{"action":"explode"}', '{"action":"on","component":5}']) {
      const { requestGeneration } = file;
      file.putRequest(garbage);
      file.casRequestGeneration(requestGeneration, requestGeneration + 2);
      fixture.server.doWork();
      expect(file.responseGeneration).toBe(requestGeneration + 2);
      expect(JSON.parse(file.response()).problem).toMatch(/./);
    }
    expect(driverNames(await call(fixture, {}))).toEqual(['RESEND']);
    expect(() => file.putRequest('x'.repeat(20_000))).toThrow(
      'message too large for the control file: length=20000 max=16384',
    );
  });

  it('rejects an invalid control file', async () => {
    const fixture = createFixture();
    fixture.memory.closeDirectory(fixture.index);
    fixture.server.doWork();
    fixture.driver.files.deleteFile(controlFilePath(DIRECTORY));
    fixture.driver.files.write(controlFilePath(DIRECTORY), new Uint8Array(100));
    expect(() => ControlFile.open(fixture.tool, DIRECTORY)).toThrow('invalid event control file');
    fixture.driver.files.write(controlFilePath(DIRECTORY), new Uint8Array(64 * 1024));
    expect(() => ControlFile.open(fixture.tool, DIRECTORY)).toThrow('magic=0');
  });

  it('reaches the next driver of a directory after the previous one exited', async () => {
    const fixture = createFixture();
    fixture.memory.closeDirectory(fixture.index);
    fixture.driver.files.deleteTree(DIRECTORY);
    fixture.driver.files.createDirectories(DIRECTORY);
    fixture.memory.openDirectory(DIRECTORY); // before the server notices that the other driver has exited
    fixture.server.doWork();
    expect(driverNames(await call(fixture, { action: 'on', events: '55' }))).toEqual(['RESEND']);
    fixture.memory.openDirectory('/dev/shm/does-not-exist');
    fixture.server.doWork();
    expect(fixture.errors).toHaveLength(1);
    fixture.server.close();
  });
});

it('rejects the file of a newer release by name, whatever its length', () => {
  const { tool } = createFixture();
  tool.files.createDirectories('/newer');
  tool.files.write(controlFilePath('/newer'), Buffer.from('AEVC\x02\0\0\0'));
  expect(() => ControlFile.open(tool, '/newer')).toThrow('format=AEVC version=2');
});
