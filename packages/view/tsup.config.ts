// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { build } from 'esbuild';
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

/** Their code becomes part of the page, so their licences must go with it. */
const BUNDLED_LICENCES = ['preact/LICENSE', 'uplot/LICENSE', 'valibot/LICENSE.md'];

async function buildPage(): Promise<void> {
  const licences = BUNDLED_LICENCES.map(
    (path) => `/*! ${path}\n${readFileSync(`../../node_modules/${path}`, 'utf8')}*/`,
  );
  await build({
    entryPoints: ['page/main.tsx', 'page/style.css', 'page/index.html', 'page/icon.svg'],
    outdir: 'dist/page',
    tsconfig: 'page/tsconfig.json',
    loader: { '.html': 'copy', '.svg': 'copy' },
    footer: { js: licences.join('\n') },
    format: 'esm',
    target: 'es2022',
    bundle: true,
    minify: true,
  });
}

export default defineConfig({
  ...packageBuild({ index: 'src/index.ts', 'bin/aeron-view': 'src/bin/aeron-view.ts' }),
  onSuccess: buildPage,
});
