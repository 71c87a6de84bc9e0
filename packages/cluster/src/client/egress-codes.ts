// SPDX-License-Identifier: Apache-2.0
/** The codes that an `EgressListener` receives, named as in Java Aeron. Each value is a string equal to its key. */
import { AdminResponseCode as WireAdminResponseCode, EventCode as WireEventCode } from '@aeron/codecs/internal-cluster';
import type { ClusterAdminResponse, ClusterSessionEvent } from './egress-stream.ts';

function nameTable<Name extends string>(codes: Readonly<Record<Name, number>>): { readonly [Key in Name]: Key } {
  return Object.fromEntries(Object.keys(codes).map((name) => [name, name])) as { [Key in Name]: Key };
}

/** The values of `code` in `EgressListener.onSessionEvent`. */
export const EventCode: { readonly [Name in ClusterSessionEvent['code']]: Name } = nameTable(WireEventCode);
/** The values of `code` in `EgressListener.onAdminResponse`. */
export const AdminResponseCode: { readonly [Name in ClusterAdminResponse['code']]: Name } =
  nameTable(WireAdminResponseCode);
