// SPDX-License-Identifier: Apache-2.0
import { describeWays } from './suite.ts';

describeWays('in SHARED_NETWORK');
