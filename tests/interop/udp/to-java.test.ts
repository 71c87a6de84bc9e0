// SPDX-License-Identifier: Apache-2.0
import { describeUdp } from './suite.ts';

describeUdp('aeronmd', 'java');
