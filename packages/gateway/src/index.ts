// SPDX-License-Identifier: Apache-2.0
/** The gateway of a cluster. */

export {};
