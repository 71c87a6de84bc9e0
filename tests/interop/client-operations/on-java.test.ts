// SPDX-License-Identifier: Apache-2.0
import { describeClientOperations } from './suite.ts';

describeClientOperations('java');
