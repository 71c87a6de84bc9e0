// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by system/udp-processes, and interop/threading-modes for each mode.
import { describeCells } from '../support/udp-processes-suite.ts';

describeCells('SHARED_NETWORK', 'INVOKER');
