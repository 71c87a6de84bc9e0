// SPDX-License-Identifier: Apache-2.0
import { testKilledDrivers } from '../support/udp-kill-suite.ts';

describe('with threading mode SHARED', () => testKilledDrivers('SHARED'));
