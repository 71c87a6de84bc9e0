// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    internal: 'src/internal.ts',
    'low-level': 'src/low-level.ts',
    metrics: 'src/metrics.ts',
    'bin/aeron-tail': 'src/bin/aeron-tail.ts',
  }),
);
