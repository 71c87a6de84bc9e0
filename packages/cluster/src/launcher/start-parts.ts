// SPDX-License-Identifier: Apache-2.0
/** Starts and closes the parts of a node: each one needs those before it. */

export interface Part {
  /** Settles when the part has ended. */
  readonly closed: Promise<void>;
  close(): Promise<void>;
}

/**
 * Starts the parts one after the other. If one can't start, or one that runs already ends meanwhile, the others are
 * closed.
 *
 * @throws what the part throws.
 */
export async function startParts(starts: readonly (() => Promise<Part>)[]): Promise<readonly Part[]> {
  const parts: Part[] = [];
  for (const start of starts) {
    const starting = start();
    try {
      parts.push(await Promise.race([starting, firstEnd(parts)]));
    } catch (error) {
      // The part may still finish its start, and is closed then. Its errors are dropped: the caller gets the first one.
      void starting.then(
        (part) => part.close().catch(() => undefined),
        () => undefined,
      );
      await closeInReverse(parts);
      throw error;
    }
  }
  return parts;
}

/** Closes all parts, even if one fails. */
export async function closeInReverse(parts: readonly Part[]): Promise<void> {
  for (const part of [...parts].reverse()) {
    await part.close().catch(() => undefined); // the part has reported it to its own error handler
  }
}

/** Rejects when one of the parts ends. Otherwise the next part might wait for it for ever. */
function firstEnd(parts: readonly Part[]): Promise<never> {
  return Promise.race(
    parts.map(async ({ closed }) => {
      await closed;
      throw new Error("the node can't start: one of its parts has ended");
    }),
  );
}
