// SPDX-License-Identifier: Apache-2.0
/**
 * Holds a client's open resources by registration id. Also holds the error of each rejected command until the
 * application asks for the command's result.
 */

import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { Publication } from '../publication/publication.ts';
import { Subscription } from '../subscription/subscription.ts';
import type { Counter } from './counter.ts';

export type Resource = Publication | Subscription | Counter;

/** The class of a resource. */
export type ResourceClass<R extends Resource> = abstract new (...args: never[]) => R;

export class ResourceMap {
  readonly #resources = new Map<number, Resource>();
  readonly #rejections = new Map<number, Error>();

  set(registrationId: number, resource: Resource): void {
    this.#resources.set(registrationId, resource);
  }

  /** Returns the resource with this id, or undefined if there is none of this class. */
  find<R extends Resource>(registrationId: number, resourceClass: ResourceClass<R>): R | undefined {
    const resource = this.#resources.get(registrationId);
    return resource instanceof resourceClass ? resource : undefined;
  }

  /** Like `find`, but checks the class. @throws AeronError INVALID_ARGUMENT when the resource is of another class. */
  findWithClassCheck<R extends Resource>(registrationId: number, resourceClass: ResourceClass<R>): R | undefined {
    const resource = this.#resources.get(registrationId);
    if (resource === undefined || resource instanceof resourceClass) {
      return resource;
    }
    const details = withFields`registrationId=${registrationId} found=${resource.constructor.name}`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`registration id does not refer to a ${resourceClass.name}: ${details}`,
    );
  }

  /** Removes a resource. Returns false if the id does not map to this resource. */
  delete(registrationId: number, resource: Resource): boolean {
    return this.#resources.get(registrationId) === resource && this.#resources.delete(registrationId);
  }

  publications(): Publication[] {
    return this.all().filter((resource) => resource instanceof Publication);
  }

  subscriptions(): Subscription[] {
    return this.all().filter((resource) => resource instanceof Subscription);
  }

  /** Returns all resources in insertion order. */
  all(): Resource[] {
    return [...this.#resources.values()];
  }

  clear(): void {
    this.#resources.clear();
    this.#rejections.clear();
  }

  putRejection(registrationId: number, reason: Error): void {
    this.#rejections.set(registrationId, reason);
  }

  takeRejection(registrationId: number): Error | undefined {
    const reason = this.#rejections.get(registrationId);
    this.#rejections.delete(registrationId);
    return reason;
  }
}
