// SPDX-License-Identifier: Apache-2.0
/**
 * An application that imports only a client of an archive or a cluster loads no server, no tool and no media driver.
 */

import { variants } from '../support/variants.ts';
import { importOf, type LoadedCode, loadedBy, runProgram } from './support/loaded-code.ts';
import { closureOf } from './support/packages.ts';

/** Besides its own package, a client may load only `@aeron/client` and our packages below it. */
const BELOW_CLIENTS = closureOf('client').map(({ manifest }) => manifest.name);
/** Typed services, and the libraries of their gateway. They have a separate test. */
const ADDITIONS = ['@aeron/service-protocol', '@aeron/thin-client', '@aeron/typed', 'jose', 'ws'];

const PACKAGES = [
  {
    name: '@aeron/archive',
    clientClass: 'ArchiveClient',
    clientSources: /^src\/(client|common|checksum)\/|^src\/(client|low-level)\.ts$/,
    entries: { client: 'src/client/archive-client.ts', 'low-level': 'src/client/aeron-archive.ts' },
    serverSource: 'src/server/archive.ts',
  },
  {
    name: '@aeron/cluster',
    clientClass: 'ClusterClient',
    clientSources:
      /^src\/(client|protocol)\/|^src\/(client|low-level|config\/(versions|socket-defaults)|state\/session-owner)\.ts$/,
    entries: { client: 'src/client/cluster-client.ts', 'low-level': 'src/client/aeron-cluster.ts' },
    serverSource: 'src/module/consensus-module.ts',
  },
];

describe.each(PACKAGES)('$name', ({ name, clientClass, clientSources, entries, serverSource }) => {
  const beyondClient = ({ packages, sources }: LoadedCode): string[] => [
    ...packages.filter((each) => ![name, ...BELOW_CLIENTS, ...ADDITIONS].includes(each)),
    ...sources.filter((source) => !clientSources.test(source)),
  ];

  describe.each(variants(['module', 'commonjs'] as const, (format) => format === 'module'))('as %s', (format) => {
    describe.each(Object.entries(entries))('the entry %s', (entry, clientSource) => {
      let loaded: LoadedCode;
      beforeAll(() => {
        loaded = loadedBy(format, `${name}/${entry}`);
      });

      it('loads its client, and no server, tool or driver', () => {
        expect(loaded.sources).toContain(clientSource);
        expect(beyondClient(loaded)).toEqual([]);
      });

      it('loads nothing of typed services', () => {
        expect(loaded.packages.filter((each) => ADDITIONS.includes(each))).toEqual([]);
      });
    });

    it('the same check finds the server in the main entry, and the driver in its package', () => {
      expect(beyondClient(loadedBy(format, name))).toContain(serverSource);
      expect(beyondClient(loadedBy(format, '@aeron/driver'))).toContain('@aeron/driver');
    });

    it('the main entry exports the very same objects as the entry of the client', () => {
      const program = `
        const main = ${importOf(format, name)};
        const client = ${importOf(format, `${name}/client`)};
        const differing = Object.keys(client).filter((key) => main[key] !== client[key]);
        console.log(JSON.stringify({ typeOfClient: typeof client.${clientClass}, differing }));`;
      expect(JSON.parse(runProgram(format, program))).toEqual({ typeOfClient: 'function', differing: [] });
    });
  });
});

it('the thread that starts a member loads its service container, but no consensus module and no tool', () => {
  const { sources } = loadedBy('module', '@aeron/cluster/internal-launcher');
  expect(sources).toContain('src/service/service-container.ts');
  expect(sources).not.toContain('src/module/consensus-module.ts');
  expect(sources).not.toContain('src/tools/commands.ts');
});

it('what a service’s thread imports from the driver has its settings, but none of its agents', () => {
  const { sources } = loadedBy('module', '@aeron/driver/internal');
  expect(sources).toContain('src/config/driver-config.ts');
  expect(sources.filter((source) => /^src\/(conductor|sender)\//.test(source))).toEqual([]);
});
