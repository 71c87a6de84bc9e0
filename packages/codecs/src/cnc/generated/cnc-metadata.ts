// SPDX-License-Identifier: Apache-2.0
/** CncMetadata, generated from tools/codegen/tables/cnc/cnc.layout.ts: change the table, never this file. */

/**
 * Start of the file cnc.dat. The five sections follow at CNC_BLOCK_LENGTH, in the order of their length fields.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                            version                            |
 *       +---------------+---------------+---------------+---------------+
 *     4 |                     toDriverBufferLength                      |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                     toClientsBufferLength                     |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                 countersMetadataBufferLength                  |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                  countersValuesBufferLength                   |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                     errorLogBufferLength                      |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                    clientLivenessTimeoutNs                    |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                       startTimestampMs                        |
 *    36 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    40 |                              pid                              |
 *    44 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    48 |                         filePageSize                          |
 *       +---------------+---------------+---------------+---------------+
 *    52 |                      reserved (72 bytes)                      |
 *       |                              ...                              |
 *       +---------------+---------------+---------------+---------------+
 *   124 |                         pidNamespace                          |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/CncFileDescriptor
 */
export const CNC_BLOCK_LENGTH = 128;

/** Semantic version of the file. 0 until the driver is ready; stored last. */
export const CNC_VERSION_OFFSET = 0;
/** Ring buffer with its trailer, in bytes. */
export const CNC_TO_DRIVER_BUFFER_LENGTH_OFFSET = 4;
/** Broadcast buffer with its trailer, in bytes. */
export const CNC_TO_CLIENTS_BUFFER_LENGTH_OFFSET = 8;
export const CNC_COUNTERS_METADATA_BUFFER_LENGTH_OFFSET = 12;
export const CNC_COUNTERS_VALUES_BUFFER_LENGTH_OFFSET = 16;
export const CNC_ERROR_LOG_BUFFER_LENGTH_OFFSET = 20;
export const CNC_CLIENT_LIVENESS_TIMEOUT_NS_OFFSET = 24;
/** Start time of the driver, epoch ms. */
export const CNC_START_TIMESTAMP_MS_OFFSET = 32;
/** Process id of the driver. */
export const CNC_PID_OFFSET = 40;
/** Page size of mapped files in bytes. 0 in files of old drivers, which means 4096. */
export const CNC_FILE_PAGE_SIZE_OFFSET = 48;
/** Id of the PID namespace in which `pid` is valid. 0 in files of Java Aeron, which leaves the field unused. */
export const CNC_PID_NAMESPACE_OFFSET = 124;
