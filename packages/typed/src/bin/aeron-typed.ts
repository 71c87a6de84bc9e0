#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The program aeron-typed. Its commands are in tools/commands.ts. */
import { runProgram } from '@aeron/core/internal-program';
import { typedToolProgram } from '../tools/program.ts';

void runProgram(typedToolProgram);
