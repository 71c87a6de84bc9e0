// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    client: 'src/client.ts',
    'low-level': 'src/low-level.ts',
    internal: 'src/internal.ts',
    testing: 'src/testing.ts',
    tool: 'src/tool.ts',
    // Beside the index, because a thread's entry file is resolved in the directory of the code that starts it.
    'archive-thread': 'src/bin/archive-thread.ts',
    'archive-agent-thread': 'src/bin/archive-agent-thread.ts',
    'bin/aeron-archive': 'src/bin/aeron-archive.ts',
    'bin/archive-tool': 'src/bin/archive-tool.ts',
  }),
);
