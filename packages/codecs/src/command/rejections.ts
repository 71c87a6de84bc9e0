// SPDX-License-Identifier: Apache-2.0
/** The reasons for rejecting an image that mean something to the sender. */

/** An archive's reason for rejecting an image starts with this. The publisher's error handler then gets that code. */
export const NOT_RECORDED_REJECTION = 'NOT_RECORDED: ';

/** It tells a subject subscriber to connect again. That is routine, so drivers record no error. */
export const RECONNECT_REJECTION = 'the subject publisher has restarted';
