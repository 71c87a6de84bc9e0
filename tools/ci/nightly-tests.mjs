// SPDX-License-Identifier: Apache-2.0
/** The test files that only the nightly run takes, each with what proves the same in CI (ADR 153). */
export const NIGHTLY_TESTS = {
  'tests/interop/ipc/on-embedded-driver.test.ts': 'interop/ipc/on-aeronmd, and interop/threading-modes when embedded',
  'tests/interop/udp/to-embedded-driver.test.ts': 'interop/udp/to-reference and from-reference, and system/udp',
  'tests/interop/udp-transports/shared-network.test.ts': 'the other files of the folder, and interop/threading-modes',
  'tests/packaging/node-versions/older.test.ts': 'packaging/install on this Node, and node-versions/newer',
  'tests/packaging/registry.test.ts': 'packaging/release and install-alone, and system/docs-* for the examples',
  'tests/sim/archive/archive.test.ts': 'the step `simulation`, with more seeds',
  'tests/sim/ipc.test.ts': 'the step `simulation`',
  'tests/sim/udp/udp-life.test.ts': 'the step `simulation`, with more seeds',
  'tests/system/package-entry-points.test.ts': 'packaging/install, which loads each entry point in both formats',
  'tests/system/udp-kill-dedicated.test.ts': 'system/udp-kill',
};
