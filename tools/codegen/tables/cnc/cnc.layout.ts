// SPDX-License-Identifier: Apache-2.0
/** Layout table of the start of the command-and-control file. Code: generated/. */
import { i32, i64, offsets, reserved } from '../../layout.ts';

export const cncMetadata = offsets(
  'CncMetadata',
  {
    version: i32.at(0).about('Semantic version of the file. 0 until the driver is ready; stored last.'),
    toDriverBufferLength: i32.at(4).about('Ring buffer with its trailer, in bytes.'),
    toClientsBufferLength: i32.at(8).about('Broadcast buffer with its trailer, in bytes.'),
    countersMetadataBufferLength: i32.at(12),
    countersValuesBufferLength: i32.at(16),
    errorLogBufferLength: i32.at(20),
    clientLivenessTimeoutNs: i64.at(24),
    startTimestampMs: i64.at(32).about('Start time of the driver, epoch ms.'),
    pid: i64.at(40).about('Process id of the driver.'),
    filePageSize: i32.at(48).about('Page size of mapped files in bytes. 0 in files of old drivers, which means 4096.'),
    unused: reserved(72).at(52),
    pidNamespace: i32
      .at(124)
      .about(
        'Id of the PID namespace in which `pid` is valid. 0 in files of Java Aeron, which leaves the field unused.',
      ),
  },
  {
    doc: 'Start of the file cnc.dat. The five sections follow at CNC_BLOCK_LENGTH, in the order of their length fields.',
    source: 'aeron-client/CncFileDescriptor',
    prefix: 'CNC',
  },
);
