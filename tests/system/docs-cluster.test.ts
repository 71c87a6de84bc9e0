// SPDX-License-Identifier: Apache-2.0
import { describePages } from '../support/doc-pages.ts';

describePages('cluster');
