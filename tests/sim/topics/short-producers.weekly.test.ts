// SPDX-License-Identifier: Apache-2.0
import { testShortProducers } from './short-producers.ts';

testShortProducers(300);
