// SPDX-License-Identifier: Apache-2.0
/** Jest runs this before the first packaging test. */
export { packAll as default } from './packages.ts';
