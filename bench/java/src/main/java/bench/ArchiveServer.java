// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;

import java.io.File;

/** An archive that uses the driver of the benchmark, with a control channel for this machine only. Ends when its input ends. */
final class ArchiveServer
{
    static void run(final Arguments arguments) throws Exception
    {
        final Archive.Context context = new Archive.Context()
            .aeronDirectoryName(arguments.text("directory"))
            .archiveDir(new File(arguments.text("archive")))
            .controlChannelEnabled(false)
            .localControlStreamId(arguments.integer("controlStream"))
            .archiveClientContext(new AeronArchive.Context().controlResponseChannel("aeron:udp?endpoint=localhost:0"))
            .replicationChannel("aeron:udp?endpoint=localhost:0")
            .threadingMode(ArchiveThreadingMode.SHARED);
        try (Archive ignore = Archive.launch(context))
        {
            while (System.in.read() >= 0)
            {
                Thread.onSpinWait();
            }
        }
    }
}
