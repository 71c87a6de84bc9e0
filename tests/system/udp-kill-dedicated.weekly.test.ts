// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by interop/udp-restart and sim/udp/faults.
import { testKilledDrivers } from '../support/udp-kill-suite.ts';

describe('with threading mode DEDICATED', () => testKilledDrivers('DEDICATED'));
