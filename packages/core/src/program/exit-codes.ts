// SPDX-License-Identifier: Apache-2.0
/** The exit codes of all commands. docs/reference/PROGRAMS.md explains them to users. */

export const EXIT_SUCCESS = 0;
/** The operation failed or was rejected, or a check found a problem. */
export const EXIT_FAILURE = 1;
/** The command line or a setting is invalid. */
export const EXIT_USAGE = 2;
/** A command interrupted by a signal exits with this value plus the signal's number, as shells report it. */
export const SIGNAL_EXIT_CODE_BASE = 128;
