// SPDX-License-Identifier: Apache-2.0
/** A promise-based wrapper around the polled requests of an archive session. */
import { checkOptions, NS_PER_MS, onAbort, toMilliseconds, WAIT_OPTIONS } from '@aeron/core/internal';
import type { ArchiveWaitOptions } from './archive-operations.ts';
import type { ArchiveRequestFields, ArchiveRequestName } from './archive-proxy.ts';
import { checkNewRequest } from './archive-proxy.ts';
import type { ArchiveRequest, RequestObserver } from './archive-request.ts';
import { OBSERVER_OPTIONS } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';
import type { DescriptorOf } from './listing-requests.ts';

const REQUEST_OPTIONS = { ...WAIT_OPTIONS, ...OBSERVER_OPTIONS };

/** @throws AeronError INVALID_ARGUMENT. */
export function checkAsyncRequestArgs(
  name: ArchiveRequestName,
  fields: object,
  options: (ArchiveWaitOptions & RequestObserver) | undefined,
): void {
  checkNewRequest(name, fields);
  checkOptions('options', options, REQUEST_OPTIONS);
}

/** Sends a request. @returns the completed request. Rejects with the request's error or the signal's abort reason. */
export function requestAsync<Name extends ArchiveRequestName>(
  session: ArchiveSession,
  name: Name,
  fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
  options: ArchiveWaitOptions & RequestObserver,
): Promise<ArchiveRequest<DescriptorOf<Name>>> {
  return new Promise((resolve, reject) => {
    checkAsyncRequestArgs(name, fields, options);
    const { signal, timeoutMs, ...observer } = options;
    signal?.throwIfAborted();
    const timeoutNs = timeoutMs === undefined ? undefined : toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS;
    const handleAbort = (): void => {
      // The archive rejects the next listing until it has finished this one.
      if (!name.startsWith('ListRecording')) {
        session.abandon(request);
      }
      reject(signal?.reason);
    };
    const onDone = (completedRequest: ArchiveRequest<unknown>): void => {
      removeListener();
      if (completedRequest.error === undefined) {
        resolve(completedRequest as ArchiveRequest<DescriptorOf<Name>>);
      } else {
        reject(completedRequest.error);
      }
    };
    const removeListener = onAbort(signal, handleAbort);
    const request = session.request(name, fields, { ...observer, timeoutNs, onDone });
  });
}
