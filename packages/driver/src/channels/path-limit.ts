// SPDX-License-Identifier: Apache-2.0

/** The values of the counter `path-limit`. */
export const PathLimit = { ENDS: 0, LINK: 1, LOSS: 2 } as const;
