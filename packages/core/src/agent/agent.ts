// SPDX-License-Identifier: Apache-2.0
/** The contract between an agent and the code that runs it: a runner, an invoker or a simulation. */
import type { Schedule } from './schedule.ts';

/** A part of an application that does its work in short duty cycles. */
export interface Agent {
  /** The name of the agent's role in this process, such as `driver-conductor`. */
  readonly roleName: string;
  /** Called once before the first `doWork`. */
  onStart?(): void;
  /** Runs one short duty cycle. @returns the work count; 0 if idle. @throws AgentTerminationError to stop the agent. */
  doWork(): number;
  /** @internal The schedule that `doWork` runs. It tells the runner when the next duty cycle is needed. */
  readonly schedule?: Schedule | undefined;
  /** Whether the agent waits for promises. If so, its thread must not block the event loop. Default false. */
  readonly needsEventLoop?: boolean;
  /** Called once after the last `doWork`, even if that call threw. */
  onClose?(): void;
}

/** Receives errors that can't be thrown to a caller. */
export type ErrorHandler = (error: Error) => void;
