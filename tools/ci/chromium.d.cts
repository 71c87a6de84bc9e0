// SPDX-License-Identifier: Apache-2.0
export function findChromium(): string | undefined;
