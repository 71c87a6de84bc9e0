// SPDX-License-Identifier: Apache-2.0
/** The exit statuses of all programs. docs/reference/PROGRAMS.md explains them to users. */

export const EXIT_SUCCESS = 0;
/** The work has failed or was refused, or the answer to a question is no. */
export const EXIT_FAILURE = 1;
/** The command line or a setting is wrong. */
export const EXIT_USAGE = 2;
/** A command that a signal has interrupted exits with this value plus the signal's number, as shells report it. */
export const EXIT_BY_SIGNAL = 128;
