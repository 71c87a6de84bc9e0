// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    internal: 'src/internal.ts',
    'internal-archive': 'src/internal-archive.ts',
    'internal-cluster': 'src/internal-cluster.ts',
    'internal-metrics': 'src/internal-metrics.ts',
    sbe: 'src/sbe.ts',
  }),
);
