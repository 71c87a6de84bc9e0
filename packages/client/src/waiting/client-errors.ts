// SPDX-License-Identifier: Apache-2.0
/** The client's error classes. Test `code`, not the class, because several package versions may be installed. */

import { ErrorCode, errorCodeName } from '@aeron/codecs/internal';
import { AeronError, type AeronErrorOptions, type ErrorCategory } from '@aeron/core';
import { type MessageText, withFields } from '@aeron/core/internal';

const CATEGORY_PREFIX = /^(?:FATAL|ERROR|WARN) - /;

/**
 * The driver rejected a command.
 *
 * @source aeron-client/RegistrationException
 */
export class RegistrationError extends AeronError {
  override readonly name = 'RegistrationError';
  /** Correlation id of the rejected command. */
  readonly correlationId: number;
  /** Name of the driver's error code, such as INVALID_CHANNEL. UNKNOWN_CODE_VALUE for an unrecognised code. */
  readonly errorCode: string;
  /** Number of the driver's error code. */
  readonly errorCodeValue: number;

  /**
   * The conductor creates this error when the driver sends ON_ERROR. The category prefix is removed from the driver's
   * message. RESOURCE_TEMPORARILY_UNAVAILABLE is a warning, and all other codes are errors.
   */
  constructor(correlationId: number, errorCodeValue: number, driverMessage: string, options: AeronErrorOptions = {}) {
    const category: ErrorCategory = errorCodeValue === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE ? 'WARN' : 'ERROR';
    const text = driverMessage.replace(CATEGORY_PREFIX, '').trim();
    super('REGISTRATION', withFields`${text}, correlationId=${correlationId} errorCodeValue=${errorCodeValue}`, {
      category,
      ...options,
    });
    this.correlationId = correlationId;
    this.errorCodeValue = errorCodeValue;
    this.errorCode = errorCodeName(errorCodeValue);
  }
}

/**
 * There is no media driver, it has stopped, or it did not respond in time.
 *
 * @source aeron-client/DriverTimeoutException
 */
export class DriverTimeoutError extends AeronError {
  override readonly name = 'DriverTimeoutError';

  /** @param message describes what timed out, and after how long. */
  constructor(message: MessageText, options: AeronErrorOptions = {}) {
    super('DRIVER_TIMEOUT', message, options);
  }
}

/** The driver shut down gracefully, as opposed to crashing. */
export class DriverShutdownError extends DriverTimeoutError {}

/**
 * The driver removed this client, because it received no heartbeat within the client liveness timeout.
 *
 * @source aeron-client/ClientTimeoutException
 */
export class ClientTimeoutError extends AeronError {
  override readonly name = 'ClientTimeoutError';

  /** Only the client conductor creates this error. */
  constructor(message: MessageText, options: AeronErrorOptions = {}) {
    super('CLIENT_TIMEOUT', message, options);
  }
}

/**
 * The client was stalled for longer than the client liveness timeout: the event loop was blocked or the process was
 * suspended.
 *
 * @source aeron-client/ConductorServiceTimeoutException
 */
export class ConductorServiceTimeoutError extends AeronError {
  override readonly name = 'ConductorServiceTimeoutError';

  /** Only the client conductor creates this error. */
  constructor(message: MessageText, options: AeronErrorOptions = {}) {
    super('CONDUCTOR_SERVICE_TIMEOUT', message, options);
  }
}

/**
 * A channel endpoint of the driver failed.
 *
 * @source aeron-client/ChannelEndpointException
 */
export class ChannelEndpointError extends AeronError {
  override readonly name = 'ChannelEndpointError';
  /** Id of the counter with the status of the endpoint. */
  readonly statusIndicatorId: number;

  /** The conductor creates this error when the driver sends ON_ERROR with the code CHANNEL_ENDPOINT_ERROR. */
  constructor(statusIndicatorId: number, message: string, options: AeronErrorOptions = {}) {
    super('CHANNEL_ENDPOINT', withFields`${message}, statusIndicatorId=${statusIndicatorId}`, options);
    this.statusIndicatorId = statusIndicatorId;
  }
}
