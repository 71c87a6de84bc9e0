// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.ArchivingMediaDriver;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import org.agrona.concurrent.BackoffIdleStrategy;

import java.util.Map;

/** Launches and stops the Java archive. */
final class ArchiveServerSide implements AutoCloseable
{
    private ArchivingMediaDriver running;

    void register(final Map<String, Peer.Command> commands)
    {
        commands.put("archive", this::launch);
    }

    /** driver directory, archive directory, then settings as property=value. Returns the archive id. */
    private String launch(final String[] a)
    {
        final Map<String, String> settings = Options.parse(a, 2);
        synchronized (ArchiveServerSide.class) // the properties are those of the whole process
        {
            settings.forEach(System::setProperty);
            try
            {
                running = ArchivingMediaDriver.launch(
                    new MediaDriver.Context()
                        .aeronDirectoryName(a[0])
                        .threadingMode(ThreadingMode.SHARED)
                        .sharedIdleStrategy(new BackoffIdleStrategy())
                        .dirDeleteOnStart(true)
                        .dirDeleteOnShutdown(true),
                    new Archive.Context()
                        .aeronDirectoryName(a[0])
                        .archiveDirectoryName(a[1])
                        .threadingMode(ArchiveThreadingMode.SHARED));
            }
            finally
            {
                settings.keySet().forEach(System::clearProperty);
            }
        }
        return Long.toString(running.archive().context().archiveId());
    }

    public void close()
    {
        if (running != null)
        {
            running.close();
            running = null;
        }
    }
}
