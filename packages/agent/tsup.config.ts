// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    register: 'src/register.ts',
    // Next to the index, because thread entry points are resolved relative to the module that starts them.
    'reader-thread': 'src/bin/reader-thread.ts',
    'bin/aeron-agent': 'src/bin/aeron-agent.ts',
  }),
);
