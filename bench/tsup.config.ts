// SPDX-License-Identifier: Apache-2.0
import { defineConfig } from 'tsup';
import { programBuild } from '../tools/build/tsup-preset.ts';

/** The programs that run in separate processes, besides the benchmark itself. */
const PROGRAMS = [
  'archive',
  'awaited',
  'bulk-end',
  'circuit',
  'cluster-client',
  'cluster-service',
  'delay-line',
  'duplex',
  'hostile',
  'kernel-calls',
  'paired-echo',
  'paired-end',
  'paired-side',
  'paired-subscriber',
  'ping',
  'pong',
  'publisher',
  'recording',
  'responder',
  'simulated-calls',
  'subscriber',
  'sweep',
  'topic-member',
];

export default defineConfig({
  ...programBuild({
    main: 'src/main.ts',
    ...Object.fromEntries(PROGRAMS.map((name) => [name, `src/programs/${name}.ts`])),
  }),
  splitting: false,
  external: ['koffi', 'esbuild', 'zeromq', /^@nats-io/, '@observablehq/plot', 'linkedom'],
});
