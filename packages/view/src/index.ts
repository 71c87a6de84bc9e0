// SPDX-License-Identifier: Apache-2.0
/** Shows the drivers, archives and clusters of a machine in the browser. */
export * from './http/aeron-view.ts';
