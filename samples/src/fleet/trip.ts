// SPDX-License-Identifier: Apache-2.0
/** The programs and the page of the fleet share this schema. */
import * as v from 'valibot';

export const Trip = v.object({ id: v.string(), vehicle: v.string(), km: v.number(), account: v.string() });
export type Trip = v.InferOutput<typeof Trip>;
