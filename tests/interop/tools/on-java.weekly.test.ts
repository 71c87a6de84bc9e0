// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by tools/on-aeronmd for the output, and golden/shared-memory, tools/termination and
// browser/servers for reading the Java driver.
import { describeTools } from './suite.ts';

describeTools('java');
