// SPDX-License-Identifier: Apache-2.0
/**
 * Validates the inputs of commands that arrive over HTTP. The TypeScript client applies a command's schema before it
 * sends the input (docs/internals/typed-services.md#validation). An HTTP client does not, so the gateway sends the
 * input to the thread that has the schemas. Otherwise the log would contain fields that the schema removes, and each
 * member would generate a different value for a random default. See docs/internals/typed-services.md#the-gateway.
 */
import { BroadcastChannel } from 'node:worker_threads';
import { nodePlatform, type Platform } from '@aeron/core/internal';
import {
  errorMessageOf,
  ignoredFieldsOf,
  inputSizeProblem,
  type Rules,
  requireBoundedValidation,
  runWithTimeout,
  storedInputOf,
  validate,
  versionsOf,
} from '@aeron/service-protocol/internal';

/** No further check of a batch starts after this time, so that slow checks can't add up to a long pause. */
const MAX_BATCH_MS = 2;

export interface InputCheckRequest {
  readonly version: number;
  readonly name: string;
  readonly input: unknown;
  readonly hasKey: boolean;
  /** If set, the result is not the input to store, but the fields that this command or query ignores. */
  readonly ignoredBy?: 'commands' | 'queries';
}

export interface InputCheckResponse {
  readonly stored?: unknown;
  readonly failure?: { readonly code: 'INVALID_INPUT' | 'UNKNOWN_CALL' | 'UNAVAILABLE'; readonly text: string };
  readonly durationMs: number;
}

/** Serves the gateway's input checks, even after its thread restarts. @returns a function that stops serving. */
export function serveInputChecks({ checkChannel }: { readonly checkChannel: string }, rules: Rules): () => void {
  const channel = new BroadcastChannel(checkChannel);
  // Creating a platform takes far longer than a check.
  const { host } = nodePlatform();
  channel.onmessage = (event) => {
    const [id, requests] = (event as { data: [string, InputCheckRequest[]] }).data;
    channel.postMessage([id, checkBatch(host, rules, requests)]);
  };
  channel.unref();
  return () => channel.close();
}

/** @returns the responses for the first requests, at least one. */
function checkBatch(
  host: Platform['host'],
  rules: Rules,
  requests: readonly InputCheckRequest[],
): InputCheckResponse[] {
  const responses: InputCheckResponse[] = [];
  const endMs = performance.now() + MAX_BATCH_MS;
  for (const request of requests) {
    const startMs = performance.now();
    const result = checkInput(host, rules, request);
    const nowMs = performance.now();
    responses.push({ ...result, durationMs: nowMs - startMs });
    if (nowMs >= endMs) {
      break;
    }
  }
  return responses;
}

function checkInput(
  host: Platform['host'],
  rules: Rules,
  { version, name, input, hasKey, ignoredBy }: InputCheckRequest,
): Omit<InputCheckResponse, 'durationMs'> {
  const runningRules = versionsOf(rules).find((each) => each.version === version);
  if (runningRules === undefined) {
    return {
      failure: {
        code: 'UNAVAILABLE',
        text: `this member does not have the code for the active service version: version=${version}`,
      },
    };
  }
  const schema = runningRules[ignoredBy ?? 'commands'].get(name)?.schema;
  if (schema === undefined) {
    return {
      failure: { code: 'UNKNOWN_CALL', text: `the active service version has no such command: version=${version}` },
    };
  }
  const { maxInputValues } = runningRules.limits;
  const problem = inputSizeProblem(input, maxInputValues);
  if (problem !== undefined) {
    return { failure: { code: 'INVALID_INPUT', text: problem } };
  }
  const check = (): unknown => {
    requireBoundedValidation(schema, structuredClone(input), maxInputValues);
    return ignoredBy === undefined
      ? storedInputOf(schema, input, 'input', hasKey)
      : ignoredFieldsOf(schema, input, validate(schema, structuredClone(input), 'input'));
  };
  try {
    return { stored: runWithTimeout(host, input, check) };
  } catch (error) {
    return { failure: { code: 'INVALID_INPUT', text: errorMessageOf(error) } };
  }
}
