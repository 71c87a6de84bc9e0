// SPDX-License-Identifier: Apache-2.0
import { build } from 'esbuild';
import { defineConfig } from 'tsup';
import { writeBundledLicences } from '../../tools/build/bundled-licences.ts';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

async function buildPage(): Promise<void> {
  const { metafile } = await build({
    absWorkingDir: process.cwd(),
    entryPoints: ['page/main.tsx', 'page/style.css', 'page/index.html', 'page/icon.svg'],
    outdir: 'dist/page',
    tsconfig: 'page/tsconfig.json',
    loader: { '.html': 'copy', '.svg': 'copy' },
    format: 'esm',
    target: 'es2022',
    bundle: true,
    minify: true,
    metafile: true,
  });
  writeBundledLicences(metafile, 'dist/page');
}

export default defineConfig({
  ...packageBuild({ index: 'src/index.ts', 'bin/aeron-view': 'src/bin/aeron-view.ts' }),
  onSuccess: buildPage,
});
