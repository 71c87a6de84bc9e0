// SPDX-License-Identifier: Apache-2.0
/** The environment for a program whose timeouts must be longer than any pause of a busy machine. */
export const PATIENCE = {
  AERON_CLIENT_LIVENESS_TIMEOUT: '60s',
  AERON_PUBLICATION_UNBLOCK_TIMEOUT: '70s',
  AERON_DRIVER_TIMEOUT: '60000',
};
