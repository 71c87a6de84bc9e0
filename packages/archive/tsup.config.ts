// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    client: 'src/client.ts',
    'low-level': 'src/low-level.ts',
    internal: 'src/internal.ts',
    tool: 'src/tool.ts',
    // Beside the index: the entries of threads are found in the folder of who starts them.
    'archive-thread': 'src/bin/archive-thread.ts',
    'archive-agent-thread': 'src/bin/archive-agent-thread.ts',
    'bin/aeron-archive': 'src/bin/aeron-archive.ts',
    'bin/archive-tool': 'src/bin/archive-tool.ts',
  }),
);
