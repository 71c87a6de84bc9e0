// SPDX-License-Identifier: Apache-2.0
/**
 * Checks for sockets that unauthenticated peers could use to send and receive. Depending on the settings, the driver
 * warns about such a socket or refuses to open it.
 */

import { type ComponentLogger, isLoopback, joinMessages, type MessageText, withFields } from '@aeron/core/internal';
import { isMulticastAddress, isPrivateAddress } from '../channels/ip-addresses.ts';
import type { ChannelSecurity } from '../channels/udp-channel.ts';

const KEYS_ADVICE = 'Configure keys for the driver (aeron.security.key.file, aeron.security.peers.file)';

interface ExposureConfig {
  readonly securityKeyFile: string | undefined;
  readonly securityRequired: boolean;
}

export class ExposureGuard {
  readonly #config: ExposureConfig;
  readonly #logger: ComponentLogger;
  #hasWarned = false;

  constructor(config: ExposureConfig, logger: ComponentLogger) {
    this.#config = config;
    this.#logger = logger;
  }

  /** Returns the reason why a socket must not listen at the address, or undefined if it may. */
  rejection(address: string, security: ChannelSecurity | undefined): MessageText | undefined {
    const { securityKeyFile, securityRequired } = this.#config;
    if (!securityRequired || (securityKeyFile !== undefined && security !== 'off') || isLoopback(address)) {
      return undefined;
    }
    const advice = security === 'off' ? 'Remove security=off' : KEYS_ADVICE;
    return withFields`aeron.security.required=true forbids listening without keys, which leaves traffic unencrypted: address=${address}. ${advice}, or use a loopback address`;
  }

  /**
   * Warns if a socket listens on a public address without security keys. The warning is logged only once, because a
   * cluster opens such sockets again at each election. There is no warning for `security=off`, which is a deliberate
   * choice, or for multicast, which can't use keys.
   *
   * @param subject `name=value` of the channel or setting.
   */
  onListening(address: string, security: ChannelSecurity | undefined, subject: MessageText): void {
    const isWarningExempt =
      this.#config.securityKeyFile !== undefined || security === 'off' || isMulticastAddress(address);
    if (this.#hasWarned || isWarningExempt || isLoopback(address) || isPrivateAddress(address)) {
      return;
    }
    this.#hasWarned = true;
    this.#logger.log(
      'PUBLIC_WITHOUT_KEYS',
      joinMessages([
        withFields`the driver is listening on a public address without keys, so anyone who can reach it can read and forge messages: address=${address} ${subject}.`,
        `${KEYS_ADVICE}, or use a private address. To make the driver refuse such addresses, set aeron.security.required=true`,
      ]),
    );
  }
}
