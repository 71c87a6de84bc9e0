#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The cluster-tool executable. Its commands are in tools/commands.ts. */
import { runProgram } from '@aeron/core/internal-program';
import { clusterToolProgram } from '../tools/program.ts';

void runProgram(clusterToolProgram);
