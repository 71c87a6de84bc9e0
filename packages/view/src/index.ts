// SPDX-License-Identifier: Apache-2.0
/** Shows the drivers, archives and clusters of a machine in the browser. */
export { AeronView, type AeronViewOptions } from './http/aeron-view.ts';
