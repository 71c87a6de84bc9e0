// SPDX-License-Identifier: Apache-2.0

import { type ErrorHandler, toError } from '@aeron/core/internal';

/** Registers a resource that is closed if the creation fails. @returns the resource. */
export type TrackResource = <R extends { close(): void }>(resource: R) => R;

/**
 * Creates an object that consists of several resources. If `create` throws, the resources passed to `track` are closed
 * in reverse order.
 *
 *     withCleanupOnError((track) => {
 *       const counter = track(counters.newCounter(…));
 *       …
 *     });
 */
export function withCleanupOnError<T>(create: (track: TrackResource) => T): T {
  const resources = new DisposableStack();
  try {
    return create((resource) => resources.adopt(resource, () => resource.close()));
  } catch (error) {
    resources.dispose();
    throw error;
  }
}

/** Closes all resources, even if closing one of them throws. */
export function closeEach(resources: readonly { close(): void }[], onError: ErrorHandler): void {
  for (const resource of resources) {
    try {
      resource.close();
    } catch (error) {
      onError(toError(error));
    }
  }
}
