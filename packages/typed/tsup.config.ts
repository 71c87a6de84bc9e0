// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    internal: 'src/internal.ts',
    testing: 'src/testing.ts',
    tool: 'src/tool.ts',
    // Not in bin/, because `threadModule` looks for this script beside the code that starts the thread.
    'gateway-thread': 'src/bin/gateway-thread.ts',
    'bin/aeron-typed': 'src/bin/aeron-typed.ts',
  }),
);
