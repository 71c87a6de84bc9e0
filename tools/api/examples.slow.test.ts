// SPDX-License-Identifier: Apache-2.0
/** Each example in a docstring compiles. */
import { basename, join } from 'node:path';
import ts from 'typescript';
import { programOf } from '../../tests/support/public-exports.ts';
import { readSourceFiles } from '../tidy/source-files.ts';

const ROOT = join(__dirname, '..', '..');
/** The names that an example may use without declaring them, besides the exports of its file. */
const GLOBALS = `
import type * as Archive from '@aeron/archive';
import type * as Client from '@aeron/client';
import type * as Cluster from '@aeron/cluster';
import type * as Typed from '@aeron/typed';
import type * as Valibot from 'valibot';
declare global {
  const Aeron: typeof Client.Aeron, aeron: Client.Aeron, subscription: Client.Subscription, signal: AbortSignal;
  const archive: Archive.ArchiveClient, directory: Archive.ArchiveDirectory, from: Date, end: Date;
  const recordingId: number, camera: number, lidar: number, seed: number, offset: number, orderId: number;
  const client: Cluster.ClusterClient, createService: () => Cluster.ClusteredService, order: Uint8Array;
  const ledger: Typed.Definition, table: typeof Typed.table, v: typeof Valibot;
  const ingressEndpoints: string, token: string, path: string, logger: { log(code: string, text: unknown): void };
  const orderIdOf: () => number, priceOf: (name: string) => string, bytes: (text: string) => Uint8Array;
}`;

const sources = readSourceFiles(ROOT).filter(({ path, isTest }) => /^packages\/[\w-]+\/src\//.test(path) && !isTest);

it('each example has a fence, which keeps it from being rewrapped', () => {
  const unfenced = /@example(?!\n +\* ```ts\n)|^ +\* {5}(await|for await|const|export|new) /m;
  expect(sources.filter(({ text }) => unfenced.test(text)).map(({ path }) => path)).toEqual([]);
});

it('each example compiles', () => {
  const examples: Record<string, string> = {};
  for (const { path, text } of sources) {
    const exported = new Set(text.match(/(?<=^export (async function|function|class|const) )\w+/gm));
    for (const [index, [, block = '']] of [...text.matchAll(/^ +\* ```ts\n([\s\S]*?)^ +\* ```$/gm)].entries()) {
      const code = `import { ${[...exported]} } from './${basename(path)}';\n${block.replaceAll(/^ +\*/gm, '')}`;
      examples[join(ROOT, `${path}.example-${index}.ts`)] = code;
    }
  }
  const files = { ...examples, [join(ROOT, 'tests', 'example-globals.ts')]: GLOBALS };
  const program = programOf(ROOT, files);
  const problems = Object.keys(files)
    .map((path) => program.getSourceFile(path))
    .flatMap((file) => [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)])
    .map(({ file, messageText }) => `${file?.fileName}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`);
  expect(problems).toEqual([]);
  expect(Object.keys(examples).length).toBeGreaterThan(15);
}, 300_000);
