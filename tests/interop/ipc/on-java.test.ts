// SPDX-License-Identifier: Apache-2.0
import { describeIpc } from './suite.ts';

describeIpc('java');
