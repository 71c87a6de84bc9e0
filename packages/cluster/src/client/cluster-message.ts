// SPDX-License-Identifier: Apache-2.0

/** A message of the cluster. It belongs to the application. */
export class ClusterMessage {
  readonly data: Buffer;
  /** Cluster time at which the service has sent it, in the time unit of the cluster. */
  readonly timestamp: number;

  constructor(data: Buffer, timestamp: number) {
    this.data = data;
    this.timestamp = timestamp;
  }

  /** Decodes the payload as UTF-8. */
  text(): string {
    return this.data.toString('utf8');
  }

  /** A short description for logs. */
  toString(): string {
    return `ClusterMessage{length=${this.data.length} timestamp=${this.timestamp}}`;
  }

  /** The text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
