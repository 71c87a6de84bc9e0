// SPDX-License-Identifier: Apache-2.0
import { EventCatalogue, EventMemory } from '@aeron/codecs/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { callControl } from './control-client.ts';
import { ControlFile, controlFilePath } from './control-file.ts';
import type { ControlRequest } from './control-messages.ts';
import { ControlActions, ControlServer } from './control-server.ts';

const DIRECTORY = '/dev/shm/aeron-test';

function newScene() {
  const world = new SimulatedWorld(1);
  world.host('here');
  const driver = world.platform('here');
  const tool = world.platform('here');
  driver.files.createDirectories(DIRECTORY);
  const memory = EventMemory.create(64 * 1024);
  const errors: string[] = [];
  const actions = new ControlActions({
    memory,
    catalogue: new EventCatalogue(),
    pid: driver.host.pid,
    output: 'a.log',
    malformedCount: () => 0,
    clock: driver.clock,
  });
  const server = new ControlServer({
    memory,
    platform: driver,
    actions,
    onError: (error) => errors.push(error.message),
  });
  const index = memory.openDirectory(DIRECTORY);
  server.doWork();
  return { world, driver, tool, memory, server, errors, index };
}

type Scene = ReturnType<typeof newScene>;

async function call(scene: Scene, request: Partial<ControlRequest>, platform: SimulatedPlatform = scene.tool) {
  const asked = { action: 'status', component: 'driver', events: 'all', ...request } as const;
  let settled = false;
  const response = callControl({ platform, aeronDirectory: DIRECTORY, timeoutMs: 3000 }, asked).finally(() => {
    settled = true;
  });
  response.catch(() => undefined);
  for (let i = 0; i < 2000 && !settled; i++) {
    scene.server.doWork();
    scene.world.step(10_000_000);
    await new Promise(setImmediate);
  }
  return response;
}

const driverNames = (response: { components: readonly { component: string; events: readonly string[] }[] }) =>
  response.components.find(({ component }) => component === 'DRIVER')?.events;

describe('control of event logging', () => {
  it('adds, replaces and removes events, and reports the selection', async () => {
    const scene = newScene();
    expect(driverNames(await call(scene, {}))).toEqual([]);
    expect(driverNames(await call(scene, { action: 'on', events: 'RESEND' }))).toEqual(['RESEND']);
    expect(driverNames(await call(scene, { action: 'on', events: '54' }))).toEqual(['NAK_SENT', 'RESEND']);
    expect(driverNames(await call(scene, { action: 'set', events: 'FRAME_IN' }))).toEqual(['FRAME_IN']);
    const archive = await call(scene, { action: 'on', component: 'Archive', events: 'CATALOG_RESIZE' });
    expect(archive.components.map(({ events }) => events.length)).toEqual([1, 1, 0]);
    expect(await call(scene, { action: 'off' })).toMatchObject({ pid: scene.driver.host.pid, output: 'a.log' });
    expect(scene.memory.enabled(0).every((bits) => bits === 0)).toBe(true);
  });

  it('rejects an invalid request and changes nothing', async () => {
    const scene = newScene();
    await call(scene, { action: 'on', events: 'RESEND' });
    await expect(call(scene, { action: 'on', events: 'RESEND,NOPE,9' })).rejects.toThrow('unknown event code: NOPE, 9');
    await expect(call(scene, { action: 'on', component: 'nobody' })).rejects.toThrow(
      'unknown component: nobody; expected one of driver, archive, cluster',
    );
    expect(driverNames(await call(scene, {}))).toEqual(['RESEND']);
  });

  it('fails when no process with event logging uses the directory', async () => {
    const scene = newScene();
    const { tool } = scene;
    await expect(
      callControl(
        { platform: tool, aeronDirectory: '/dev/shm/none', timeoutMs: 10 },
        {
          action: 'status',
          component: 'driver',
          events: '',
        },
      ),
    ).rejects.toThrow('no process with event logging found: aeron.dir=/dev/shm/none; start the driver with');
    scene.driver.crash();
    await expect(call(scene, {}).catch((error) => Promise.reject(error))).rejects.toThrow('process exited: pid=');
  });

  it('times out when the process does not reply', async () => {
    const scene = newScene();
    const { world, tool } = scene;
    const response = callControl(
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
      'event control request timed out: aeron.dir=/dev/shm/aeron-test timeoutMs=100',
    );
  });

  it('survives half-written requests and garbage', async () => {
    const scene = newScene();
    const file = ControlFile.open(scene.tool, DIRECTORY);
    file.casRequestGeneration(0, 1); // its writer was killed here
    expect(driverNames(await call(scene, { action: 'on', events: 'RESEND' }))).toEqual(['RESEND']);
    for (const garbage of ['', 'no json', '[]', '{"action":"explode"}', '{"action":"on","component":5}']) {
      const { requestGeneration } = file;
      file.putRequest(garbage);
      file.casRequestGeneration(requestGeneration, requestGeneration + 2);
      scene.server.doWork();
      expect(file.responseGeneration).toBe(requestGeneration + 2);
      expect(JSON.parse(file.respond()).problem).toMatch(/./);
    }
    expect(driverNames(await call(scene, {}))).toEqual(['RESEND']);
    expect(() => file.putRequest('x'.repeat(20_000))).toThrow(
      'message too large for the control file: length=20000 max=16384',
    );
  });

  it('rejects an invalid control file', async () => {
    const scene = newScene();
    scene.memory.closeDirectory(scene.index);
    scene.server.doWork();
    scene.driver.files.deleteFile(controlFilePath(DIRECTORY));
    scene.driver.files.write(controlFilePath(DIRECTORY), new Uint8Array(100));
    expect(() => ControlFile.open(scene.tool, DIRECTORY)).toThrow('invalid event control file');
    scene.driver.files.write(controlFilePath(DIRECTORY), new Uint8Array(64 * 1024));
    expect(() => ControlFile.open(scene.tool, DIRECTORY)).toThrow('magic=0');
  });

  it('reaches the next driver of a directory after the previous one exited', async () => {
    const scene = newScene();
    scene.memory.closeDirectory(scene.index);
    scene.driver.files.deleteTree(DIRECTORY);
    scene.driver.files.createDirectories(DIRECTORY);
    scene.memory.openDirectory(DIRECTORY); // before the server notices that the other driver has exited
    scene.server.doWork();
    expect(driverNames(await call(scene, { action: 'on', events: '55' }))).toEqual(['RESEND']);
    scene.memory.openDirectory('/dev/shm/does-not-exist');
    scene.server.doWork();
    expect(scene.errors).toHaveLength(1);
    scene.server.close();
  });
});

it('rejects the file of a newer release by name, whatever its length', () => {
  const { tool } = newScene();
  tool.files.createDirectories('/newer');
  tool.files.write(controlFilePath('/newer'), Buffer.from('AEVC\x02\0\0\0'));
  expect(() => ControlFile.open(tool, '/newer')).toThrow('format=AEVC version=2');
});
