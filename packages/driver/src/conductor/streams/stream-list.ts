// SPDX-License-Identifier: Apache-2.0
/** All publications of one medium, or all images. Conductor only. */
import { type ManagedResource, ManagedResources } from '@aeron/core/internal';

export class StreamList<
  Stream extends ManagedResource & { readonly registrationId: number },
> extends ManagedResources<Stream> {
  byId(registrationId: number): Stream | undefined {
    return this.find((stream) => stream.registrationId === registrationId);
  }
}
