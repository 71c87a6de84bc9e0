// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp-restart and sim/udp/faults.
import { testKilledDrivers } from '../support/udp-kill-suite.ts';

describe('with threading mode SHARED', () => testKilledDrivers('SHARED'));
