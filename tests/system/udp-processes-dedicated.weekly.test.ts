// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by system/udp-processes, system/udp and interop/threading-modes.
import { describeCells } from '../support/udp-processes-suite.ts';

describeCells('DEDICATED');
