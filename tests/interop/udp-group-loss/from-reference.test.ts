// SPDX-License-Identifier: Apache-2.0
import { describeGroupLoss } from './suite.ts';

describeGroupLoss('reference');
