// SPDX-License-Identifier: Apache-2.0
/** A standby serves queries from its own state, which may lag. So each response reports the age of that state. */

import type { ClientSession, StandbyQuery } from '@aeron/cluster';
import {
  failure,
  type Outcome,
  QUERY,
  type Request,
  STATUS,
  standbyOutcomeFields,
} from '@aeron/service-protocol/internal';
import type { Queries } from './queries.ts';
import { INVALID_MESSAGE } from './validation.ts';

const READ_ONLY_FAILURE = failure(
  'READ_ONLY',
  'a standby serves only queries, and topic reads that use no named consumer',
);
const STARTING_FAILURE = failure('TOO_STALE', 'the standby has not caught up since it started');

/** Responds to a query on a standby. @returns undefined while a long poll is pending. */
export function respondAtStandby(
  queries: Queries,
  session: ClientSession,
  request: Request | undefined,
  query: StandbyQuery,
): Outcome | undefined {
  const { ageMs } = query;
  if (ageMs === Number.POSITIVE_INFINITY) {
    return STARTING_FAILURE;
  }
  if (request === undefined) {
    return INVALID_MESSAGE;
  }
  if (![QUERY, STATUS].includes(request.type)) {
    return READ_ONLY_FAILURE;
  }
  const outcome = queries.respond(session, request, query);
  return outcome && { code: null, result: standbyOutcomeFields({ ageMs, outcome }) };
}
