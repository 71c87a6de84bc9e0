// SPDX-License-Identifier: Apache-2.0
/**
 * The recipes of docs/guides/operating/deploying.md that need no framework.
 * tests/deployment/main.ts runs the others weekly.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { DeploymentFixture } from '../deployment/fixture.ts';
import { commandOf, writeFile, writeGuide } from '../deployment/guide.ts';
import { variants } from '../support/variants.ts';
import { closureOf, MINUTE_MS, packedPackages, temporaryDirectory } from './support/packages.ts';
import { Project } from './support/project.ts';

/** Next.js has a copy of an older nft, which fails on code that the newer one can read. */
const TRACERS = ['@vercel/nft@1.11.23', 'older-nft@npm:@vercel/nft@0.29.4'];
const LIMIT_MS = 5 * MINUTE_MS;

describe('a deployed application', () => {
  const directory = temporaryDirectory();
  const shipped = { directory: join(directory, 'shipped') };
  let project: Project;

  beforeAll(() => {
    const needed = packedPackages().filter((each) =>
      closureOf('topics').some((one) => one.directory === each.directory),
    );
    project = new Project(join(directory, 'built'), needed, {
      npmOptions: ['--ignore-scripts', 'esbuild', ...TRACERS],
    });
    writeGuide(project.path, 'nft');
    writeFile(project.path, 'both.mjs', "export * from './orders.mjs';\nexport * from './prices.mjs';");
    bundle('both.mjs', 'reloaded.mjs');
    const others = 'producer.mjs consumer.mjs use-everything.mjs';
    execFileSync('sh', ['-c', `${commandOf('nft')} ${others}`], { cwd: project.path });
    // No directory above the shipped one has a node_modules.
    mkdirSync(shipped.directory);
    renameSync(join(project.path, 'out'), shipped.directory);
  }, LIMIT_MS);

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it(
    'runs with only the files that nft finds',
    () => DeploymentFixture.run((fixture) => fixture.checkEverything(shipped)),
    LIMIT_MS,
  );

  it(
    'loses nothing at SIGTERM',
    () =>
      DeploymentFixture.run(async (fixture) => {
        await fixture.checkSender(shipped);
        await fixture.checkProducerAndConsumer(shipped);
      }),
    LIMIT_MS,
  );

  it(
    'keeps its threads in a bundle of esbuild',
    () =>
      DeploymentFixture.run(async (fixture) => {
        execFileSync('sh', ['-c', commandOf('esbuild')], { cwd: project.path });
        await fixture.checkSender({ directory: join(project.path, 'dist') });
      }),
    LIMIT_MS,
  );

  it(
    'gets its native modules and threads also from an older nft, with require, and in a bundle',
    () => {
      writeFile(project.path, 'client.cjs', "require('@aeron/client');");
      writeFile(project.path, 'client.mjs', "import { Aeron } from '@aeron/client';\nawait Aeron.connect();");
      writeFile(project.path, 'topics.mjs', "import '@aeron/topics';");
      bundle('client.mjs', 'bundle.mjs');
      const koffi = [`koffi-linux-${process.arch}/index.js`, `linux_${process.arch}/koffi.node`];
      const threads = ['driver', 'agent', 'archive', 'archive-agent', 'node'].map((name) => `/${name}-thread.js`);
      const allCases = [
        ['older-nft', 'client.cjs', [...koffi, 'client/dist/index.js', 'core/dist/internal.js']],
        ['older-nft', 'client.mjs', koffi],
        ['older-nft', 'topics.mjs', [...koffi, ...threads, 'cluster/dist/health-thread.js', 'crc32/index.js']],
        ['@vercel/nft', 'bundle.mjs', koffi],
      ];
      const cases = variants(allCases, ([, entry]) => entry !== 'topics.mjs');
      const program = `for (const [tracer, entry, needed] of ${JSON.stringify(cases)}) {
        const files = [...(await (await import(tracer)).nodeFileTrace([entry], { mixedModules: true })).fileList];
        console.log(entry, needed.filter((end) => !files.some((file) => file.endsWith(end))));
      }`;
      expect(project.run('trace.mjs', program)).toBe(cases.map(([, entry]) => `${entry} []`).join('\n'));
    },
    LIMIT_MS,
  );

  it(
    'opens nothing more when its modules are evaluated again, and leaves nothing open',
    () =>
      DeploymentFixture.run(async (fixture) => {
        const { code, stdout, stderr } = await fixture.start({ directory: project.path }, 'reloads.mjs').ended;
        expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
        const { before, usages, closed } = JSON.parse(stdout);
        expect(usages[0]).toMatchObject({ drivers: 2, threads: 2 });
        expect(usages).toEqual(Array(6).fill(usages[0]));
        expect(closed).toEqual(before);
        await fixture.arrived('stored', ['order 0', 'order 5']);
        await fixture.arrived('received', ['price 0', 'price 5']);
      }),
    LIMIT_MS,
  );

  function bundle(entry: string, outfile: string): void {
    const format = 'esm';
    buildSync({ absWorkingDir: project.path, entryPoints: [entry], outfile, bundle: true, platform: 'node', format });
  }
});
