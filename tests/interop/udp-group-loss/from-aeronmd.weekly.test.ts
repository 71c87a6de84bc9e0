// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp-loss, interop/udp-groups and sim/udp/faults.
import { describeGroupLoss } from './suite.ts';

describeGroupLoss('aeronmd');
