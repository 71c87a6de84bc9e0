// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp-restart and sim/udp/faults.
import { describeLifecycle } from './suite.ts';

describeLifecycle('aeronmd', 'java');
