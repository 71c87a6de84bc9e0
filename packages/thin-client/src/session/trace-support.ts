// SPDX-License-Identifier: Apache-2.0
/** Knows whether the cluster accepts a whole trace context. At a lower feature level, it would reject the call. */
import { hasOnlyTraceparent, TRACE_CONTEXT_LEVEL, type TraceContext } from '@aeron/service-protocol/internal';
import type { CallTransport } from './call-transport.ts';

/** How often a client asks whether the feature level has risen, while its calls lose a part of their context. */
const RECHECK_INTERVAL_MS = 10_000;

export class TraceSupport<Options> {
  readonly #transport: CallTransport;
  readonly #readLevel: (options?: Options) => Promise<number>;
  #known: { readonly incarnationId: string | undefined; readonly level: number } | undefined;
  #recheckMs = 0;

  constructor(transport: CallTransport, readLevel: (options?: Options) => Promise<number>) {
    this.#transport = transport;
    this.#readLevel = readLevel;
  }

  /** Whether a call with this context should wait for `learnLevel`. */
  needsLevel(trace: TraceContext | undefined): boolean {
    return trace !== undefined && !hasOnlyTraceparent(trace) && this.#level === undefined;
  }

  /** @throws CallError if the cluster does not respond. */
  async learnLevel(options?: Options): Promise<void> {
    this.#recheckMs = this.#transport.host.nowMs() + RECHECK_INTERVAL_MS;
    const level = await this.#readLevel(options);
    this.#known = { incarnationId: this.#transport.incarnationId(), level };
  }

  /** Returns the part of a context that the cluster is known to accept. */
  acceptedPartOf(trace: TraceContext | undefined): TraceContext | undefined {
    if (trace === undefined || hasOnlyTraceparent(trace) || (this.#level ?? 0) >= TRACE_CONTEXT_LEVEL) {
      return trace;
    }
    if (this.#transport.host.nowMs() >= this.#recheckMs) {
      // The call that asks goes the same way, and reports an outage itself.
      this.learnLevel().catch(() => undefined);
    }
    const { traceparent } = trace;
    return traceparent === undefined ? undefined : { traceparent };
  }

  /** A restored cluster may have a lower level. */
  get #level(): number | undefined {
    return this.#known?.incarnationId === this.#transport.incarnationId() ? this.#known?.level : undefined;
  }
}
