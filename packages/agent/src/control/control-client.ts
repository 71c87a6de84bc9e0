// SPDX-License-Identifier: Apache-2.0
/** Sends a request to the process that logs the events of the driver in an Aeron directory, and awaits the reply. */
import { AeronError, delay, isAeronError, type Platform, withFields } from '@aeron/core/internal';
import { ControlFile } from './control-file.ts';
import { type ControlRequest, type ControlResponse, parseResponse } from './control-messages.ts';

const POLL_INTERVAL_MS = 10;
/** If a request stays half-written for this long, the client that was writing it is assumed to have died. */
const ABANDONED_WRITE_TIMEOUT_MS = 1000;

export interface ControlCallOptions {
  readonly platform: Platform;
  readonly aeronDirectory: string;
  readonly timeoutMs: number;
}

/**
 * Sends a request and waits for the reply.
 *
 * @throws AeronError AERON when no process with event logging uses the directory; TIMEOUT when the process does not
 * reply; CONFIGURATION when the process has an incompatible version; INVALID_ARGUMENT, with the message of the process,
 * when it rejects the request.
 */
export async function sendControlRequest(call: ControlCallOptions, request: ControlRequest): Promise<ControlResponse> {
  const { platform, aeronDirectory } = call;
  using cleanup = new DisposableStack();
  const file = cleanup.adopt(openFile(call), (opened) => opened.close());
  if (!platform.host.isProcessAlive(file.pid)) {
    throw new AeronError('AERON', withFields`process exited: pid=${file.pid} aeron.dir=${aeronDirectory}`);
  }
  const response = await awaitResponse(call, file, await send(call, file, JSON.stringify(request)));
  if (response.problem !== undefined) {
    throw new AeronError('INVALID_ARGUMENT', response.problem);
  }
  return response;
}

function openFile({ platform, aeronDirectory }: ControlCallOptions): ControlFile {
  try {
    return ControlFile.open(platform, aeronDirectory);
  } catch (cause) {
    const advice =
      'start the driver with --import @aeron/agent/register if it runs in Node.js. This command cannot change ' +
      'the events of a Java or C driver: start that driver with aeron.event.log or AERON_EVENT_LOG';
    const message = withFields`no process with event logging found: aeron.dir=${aeronDirectory}; ${advice}`;
    throw isAeronError(cause, 'FILE_ACCESS') ? new AeronError('AERON', message, { cause }) : cause;
  }
}

/** Writes a request into the control file once the file is free. @returns the request's generation number. */
async function send(call: ControlCallOptions, file: ControlFile, text: string): Promise<number> {
  const { clock } = call.platform;
  const deadlineMs = clock.epochMs() + call.timeoutMs;
  let lastGeneration = file.requestGeneration;
  let lastChangeMs = clock.epochMs();
  for (;;) {
    const generation = file.requestGeneration;
    const nowMs = clock.epochMs();
    if (generation !== lastGeneration) {
      lastGeneration = generation;
      lastChangeMs = nowMs;
    }
    const isBeingWritten = (generation & 1) !== 0;
    const hasResponse = generation === file.responseGeneration;
    const isAbandoned = nowMs - lastChangeMs >= ABANDONED_WRITE_TIMEOUT_MS;
    if ((!isBeingWritten && hasResponse) || isAbandoned) {
      const claimedGeneration = (generation + (isBeingWritten ? 2 : 1)) | 0;
      if (file.casRequestGeneration(generation, claimedGeneration)) {
        file.putRequest(text);
        file.casRequestGeneration(claimedGeneration, (claimedGeneration + 1) | 0);
        return (claimedGeneration + 1) | 0;
      }
    }
    await sleepOrTimeOut(call, deadlineMs);
  }
}

async function awaitResponse(
  call: ControlCallOptions,
  file: ControlFile,
  generation: number,
): Promise<ControlResponse> {
  const deadlineMs = call.platform.clock.epochMs() + call.timeoutMs;
  while (file.responseGeneration !== generation) {
    if (file.requestGeneration !== generation) {
      throw new AeronError('AERON', 'interrupted by another aeron-agent command, try again');
    }
    await sleepOrTimeOut(call, deadlineMs);
  }
  return parseResponse(file.response());
}

async function sleepOrTimeOut(
  { platform, aeronDirectory, timeoutMs }: ControlCallOptions,
  deadlineMs: number,
): Promise<void> {
  if (platform.clock.epochMs() >= deadlineMs) {
    throw new AeronError(
      'TIMEOUT',
      withFields`event control request timed out because the target process did not respond: aeron.dir=${aeronDirectory} timeoutMs=${timeoutMs}`,
    );
  }
  await delay(platform.scheduler, POLL_INTERVAL_MS);
}
