// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by interop/udp/to-java and from-java, and system/udp.
import { describeUdp } from './suite.ts';

describeUdp('aeronmd', 'node');
