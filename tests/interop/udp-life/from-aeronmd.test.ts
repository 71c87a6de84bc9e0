// SPDX-License-Identifier: Apache-2.0
import { describeLife } from './suite.ts';

describeLife('aeronmd', 'reference');
