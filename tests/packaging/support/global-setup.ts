// SPDX-License-Identifier: Apache-2.0
/** Jest runs this before the first packaging test. */
import { packAll } from './packages.ts';

export default packAll;
