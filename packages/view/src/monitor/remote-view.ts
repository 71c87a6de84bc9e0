// SPDX-License-Identifier: Apache-2.0
/** Fetches the state of another machine's drivers from the aeron-view server there. That server is not trusted. */

import { AeronError, toError } from '@aeron/core/internal';
import type { DriverState } from '@aeron/driver/internal-findings';
import { parseDrivers } from '../snapshot/snapshot-schema.ts';

const RESPONSE_TIMEOUT_MS = 10_000;
/** A response that is older than this no longer shows the current state. */
const STALE_AFTER_MS = 5000;
const RESPONSE_LENGTH_MAX = 16 * 1024 * 1024;

export class RemoteView {
  readonly machine: string;
  /** The drivers from the remote view's last response. */
  drivers: readonly DriverState[] = [];
  /** Why the last request failed. The text never contains the token. */
  problem: string | undefined;
  readonly #id: string;
  readonly #url: URL;
  #request: AbortController | undefined;
  #response: Promise<void> = Promise.resolve();
  #respondedAtMs = Number.NEGATIVE_INFINITY;

  /** @param target `name=URL`, or a URL. @throws AeronError CONFIGURATION. */
  constructor(id: string, target: string) {
    const [, name, address = ''] = /^(?:([\w.-]+)=)?(https?:\/\/[^@]+?)\/?$/.exec(target) ?? [];
    if (!URL.canParse(address)) {
      throw new AeronError('CONFIGURATION', 'connect expects name=URL, with the URL that the other aeron-view printed');
    }
    this.#id = id;
    this.#url = new URL(`${address}/drivers`);
    this.machine = name ?? this.#url.host;
  }

  /** Why `drivers` is not the current state of the machine, if it is not. */
  get outage(): string | undefined {
    return (
      this.problem ?? (performance.now() - this.#respondedAtMs > STALE_AFTER_MS ? 'it is not responding' : undefined)
    );
  }

  /** Fetches the drivers again, or waits for the request that is in flight. It never rejects. */
  refresh(hasAllRecordings = false): Promise<void> {
    if (this.#request === undefined) {
      this.#response = this.#fetchDrivers(hasAllRecordings);
    }
    return this.#response;
  }

  async #fetchDrivers(hasAllRecordings: boolean): Promise<void> {
    this.#url.search = hasAllRecordings ? 'recordings=all' : '';
    const request = new AbortController();
    // The message names only the origin, because the path of the URL holds the token.
    const timeoutMessage = `the remote aeron-view timed out: url=${this.#url.origin} timeoutMs=${RESPONSE_TIMEOUT_MS}`;
    const timer = setTimeout(() => request.abort(new Error(timeoutMessage)), RESPONSE_TIMEOUT_MS);
    this.#request = request;
    try {
      const drivers = parseDrivers(await this.#download(request.signal));
      // We add our own id prefix and machine name, so that the remote view can't pose as another machine.
      this.drivers = drivers.map((driver) => ({ ...driver, id: `${this.#id}.${driver.id}`, machine: this.machine }));
      this.problem = undefined;
      this.#respondedAtMs = performance.now();
    } catch (error) {
      this.drivers = [];
      this.problem = toError(toError(error).cause ?? error).message;
    } finally {
      clearTimeout(timer);
      request.abort();
      this.#request = undefined;
    }
  }

  close(): void {
    this.#request?.abort();
  }

  async #download(signal: AbortSignal): Promise<string> {
    const { ok, status, body } = await fetch(this.#url, { signal, redirect: 'error' });
    if (!ok || body === null) {
      throw new Error(`the request was rejected: status=${status}`);
    }
    const chunks: Uint8Array[] = [];
    let length = 0;
    for await (const chunk of body) {
      length += chunk.length;
      if (length > RESPONSE_LENGTH_MAX) {
        throw new Error(`the response is too large: limit=${RESPONSE_LENGTH_MAX}`);
      }
      chunks.push(chunk);
    }
    return Buffer.concat(chunks).toString();
  }
}
