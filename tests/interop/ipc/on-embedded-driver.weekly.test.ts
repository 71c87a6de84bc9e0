// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by interop/ipc/on-aeronmd, and interop/threading-modes when embedded.
import { describeIpc } from './suite.ts';

describeIpc('node');
