// SPDX-License-Identifier: Apache-2.0
import { describeCells } from '../support/udp-processes-suite.ts';

describeCells('SHARED');
