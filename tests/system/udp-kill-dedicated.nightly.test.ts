// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by system/udp-kill.
import { testKilledDrivers } from '../support/udp-kill-suite.ts';

describe('with threading mode DEDICATED', () => testKilledDrivers('DEDICATED'));
