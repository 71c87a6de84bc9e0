// SPDX-License-Identifier: Apache-2.0
/** Reads the state of drivers, archives and clusters from their files, for tools. Not a stable API. */
export { MachineObserver } from './observe/machine-observer.ts';
