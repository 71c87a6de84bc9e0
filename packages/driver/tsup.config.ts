// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { packageBuild } from '../../tools/build/tsup-preset.ts';

export default defineConfig(
  packageBuild({
    index: 'src/index.ts',
    internal: 'src/internal.ts',
    'internal-findings': 'src/internal-findings.ts',
    'internal-health': 'src/internal-health.ts',
    'internal-observe': 'src/internal-observe.ts',
    // Not in bin/, because `threadModule` looks for these scripts beside the code that starts the threads.
    'driver-thread': 'src/bin/driver-thread.ts',
    'agent-thread': 'src/bin/agent-thread.ts',
    'health-thread': 'src/bin/health-thread.ts',
    'bin/aeronmd': 'src/bin/aeronmd.ts',
    'bin/aeron-key': 'src/bin/aeron-key.ts',
    'bin/aeron-stat': 'src/bin/aeron-stat.ts',
    'bin/backlog-stat': 'src/bin/backlog-stat.ts',
    'bin/driver-tool': 'src/bin/driver-tool.ts',
    'bin/error-stat': 'src/bin/error-stat.ts',
    'bin/log-inspector': 'src/bin/log-inspector.ts',
    'bin/loss-stat': 'src/bin/loss-stat.ts',
    'bin/set-controllable-idle-strategy': 'src/bin/set-controllable-idle-strategy.ts',
    'bin/stream-stat': 'src/bin/stream-stat.ts',
  }),
);
