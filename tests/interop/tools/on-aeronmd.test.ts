// SPDX-License-Identifier: Apache-2.0
import { describeTools } from './suite.ts';

describeTools('aeronmd');
