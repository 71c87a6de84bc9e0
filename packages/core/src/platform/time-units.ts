// SPDX-License-Identifier: Apache-2.0

export const NS_PER_MS = 1_000_000;
export const NS_PER_SECOND = 1_000_000_000;
