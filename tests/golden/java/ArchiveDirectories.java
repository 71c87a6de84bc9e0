// SPDX-License-Identifier: Apache-2.0
/*
 * Prints directories that the Java archive has written, for archive-directories.test.ts:
 *   java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED \
 *     --add-opens java.base/java.util.zip=ALL-UNNAMED \
 *     -cp aeron-all-1.51.0.jar ArchiveDirectories.java > archive-directories.golden.json
 * Names are "<directory>/<file>". A row is "<length> <offset>:<hex> ...": the stretches that are not zero.
 */

import io.aeron.Aeron;
import io.aeron.AeronVersion;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.ArchiveTool;
import io.aeron.archive.ArchivingMediaDriver;
import io.aeron.archive.checksum.Checksums;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.archive.status.RecordingPos;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

public class ArchiveDirectories
{
    private static final int LINE_LENGTH = 16;
    private static final int TERM_LENGTH = 64 * 1024;
    private static final int SEGMENT_LENGTH = 2 * TERM_LENGTH;
    private static final int STREAM_ID = 1001;
    private static final int EXTENDING_SESSION_OFFSET = 64;
    private static final long EXTENDING_SESSION_ID = 77;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final List<String> ROWS = new ArrayList<>();

    public static void main(final String[] args) throws Exception
    {
        row("aeronVersion", AeronVersion.VERSION);
        record("closed", false);
        record("checksums", true);
        System.out.println("{\n" + String.join(",\n", ROWS) + "\n}");
        System.exit(0);
    }

    private static void row(final String name, final String value)
    {
        ROWS.add("  \"" + name + "\": \"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"");
    }

    private static void record(final String name, final boolean hasChecksums) throws Exception
    {
        final Path directory = Files.createTempDirectory("archive-golden");
        final Archive.Context context = new Archive.Context()
            .archiveDir(directory.toFile())
            .archiveId(42)
            .epochClock(() -> NOW_MS)
            .threadingMode(ArchiveThreadingMode.SHARED)
            .segmentFileLength(SEGMENT_LENGTH)
            .catalogCapacity(1024)
            .controlChannelEnabled(false)
            .archiveClientContext(new AeronArchive.Context().controlResponseChannel("aeron:udp?endpoint=localhost:0"))
            .replicationChannel("aeron:udp?endpoint=localhost:0");
        if (hasChecksums)
        {
            context.recordChecksum(Checksums.crc32c()).replayChecksum(Checksums.crc32c());
        }
        // All share the fixed clock. Otherwise the driver takes the archive's first heartbeat for years old.
        final MediaDriver.Context driver = new MediaDriver.Context()
            .epochClock(() -> NOW_MS)
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.SHARED)
            .spiesSimulateConnection(true);
        context.aeronDirectoryName(driver.aeronDirectoryName());
        try (ArchivingMediaDriver archiving = ArchivingMediaDriver.launch(driver, context);
            Aeron aeron = Aeron.connect(new Aeron.Context()
                .epochClock(() -> NOW_MS)
                .aeronDirectoryName(driver.aeronDirectoryName()));
            AeronArchive client = AeronArchive.connect(new AeronArchive.Context()
                .aeron(aeron)
                .controlRequestChannel("aeron:ipc?term-length=64k")
                .controlResponseChannel("aeron:ipc?term-length=64k")))
        {
            // Over two segments, from position 0.
            final long first = publish(aeron, client, channel(101, 7, 0), 30);
            // Joined late: segments begin at the start of the term of the start position.
            publish(aeron, client, channel(102, 9, 4096), 28);
            if (!hasChecksums)
            {
                final long invalid = publish(aeron, client, channel(103, 7, 0), 1);
                final long purged = publish(aeron, client, channel(104, 7, 0), 1);
                publish(aeron, client, channel(105, 7, 0), 0);
                extend(aeron, client, first);
                client.purgeRecording(purged);
                ArchiveTool.markRecordingInvalid(new PrintStream(new ByteArrayOutputStream()), directory.toFile(), invalid);
                active(aeron, client, directory);
            }
        }
        files(name, directory);
        IoUtil.delete(directory.toFile(), false);
    }

    private static String channel(final int sessionId, final int termId, final int termOffset)
    {
        return "aeron:ipc?alias=golden|mtu=8192|term-length=64k|init-term-id=7|term-id=" + termId +
            "|term-offset=" + termOffset + "|session-id=" + sessionId;
    }

    private static long publish(final Aeron aeron, final AeronArchive client, final String channel, final int count)
    {
        client.startRecording(channel, STREAM_ID, SourceLocation.LOCAL);
        try (ExclusivePublication publication = aeron.addExclusivePublication(channel, STREAM_ID))
        {
            final long recordingId = offer(aeron, publication, count);
            stop(client, channel, recordingId);
            return recordingId;
        }
    }

    private static void stop(final AeronArchive client, final String channel, final long recordingId)
    {
        client.stopRecording(channel, STREAM_ID);
        while (client.getStopPosition(recordingId) == AeronArchive.NULL_POSITION)
        {
            Thread.yield();
        }
    }

    /** Message n has 5000 bytes and the byte n + 1 in each 512. */
    private static long offer(final Aeron aeron, final ExclusivePublication publication, final int count)
    {
        final CountersReader counters = aeron.countersReader();
        int counterId = CountersReader.NULL_COUNTER_ID;
        while (counterId == CountersReader.NULL_COUNTER_ID)
        {
            counterId = RecordingPos.findCounterIdBySession(counters, publication.sessionId(), Aeron.NULL_VALUE);
        }
        final UnsafeBuffer message = new UnsafeBuffer(new byte[5000]);
        for (int n = 0; n < count; n++)
        {
            for (int at = 0; at < message.capacity(); at += 512)
            {
                message.putByte(at, (byte)(n + 1));
            }
            while (publication.offer(message) < 0)
            {
                Thread.yield();
            }
        }
        while (counters.getCounterValue(counterId) < publication.position())
        {
            Thread.yield();
        }
        return RecordingPos.getRecordingId(counters, counterId);
    }

    private static void extend(final Aeron aeron, final AeronArchive client, final long recordingId)
    {
        final long position = client.getStopPosition(recordingId);
        final String channel = channel(106, 7 + (int)(position / TERM_LENGTH), (int)(position % TERM_LENGTH));
        client.extendRecording(recordingId, channel, STREAM_ID, SourceLocation.LOCAL);
        try (ExclusivePublication publication = aeron.addExclusivePublication(channel, STREAM_ID))
        {
            offer(aeron, publication, 1);
            stop(client, channel, recordingId);
        }
    }

    /** What a killed archive leaves: the files while a recording is active. */
    private static void active(final Aeron aeron, final AeronArchive client, final Path directory) throws IOException
    {
        final String channel = channel(107, 7, 0);
        client.startRecording(channel, STREAM_ID, SourceLocation.LOCAL);
        try (ExclusivePublication publication = aeron.addExclusivePublication(channel, STREAM_ID))
        {
            final long recordingId = offer(aeron, publication, 27);
            files("killed", directory);
            stop(client, channel, recordingId);
        }
    }

    private static void files(final String name, final Path directory) throws IOException
    {
        try (var files = Files.list(directory))
        {
            for (final Path file : files.sorted().toList())
            {
                // The mark file holds random paths and process ids, and has a test of its own.
                if (!file.getFileName().toString().startsWith("archive-mark"))
                {
                    final UnsafeBuffer content = new UnsafeBuffer(Files.readAllBytes(file));
                    if (file.endsWith("archive.catalog") && content.getLong(EXTENDING_SESSION_OFFSET) != 0)
                    {
                        content.putLong(EXTENDING_SESSION_OFFSET, EXTENDING_SESSION_ID); // a random number
                    }
                    row(name + "/" + file.getFileName(), stretches(content));
                }
            }
        }
    }

    private static String stretches(final UnsafeBuffer buffer)
    {
        final StringBuilder text = new StringBuilder().append(buffer.capacity());
        for (int at = 0; at < buffer.capacity();)
        {
            int end = at;
            while (end < buffer.capacity() && !isZero(buffer, end))
            {
                end += LINE_LENGTH;
            }
            if (end > at)
            {
                text.append(' ').append(at).append(':');
                for (int i = at; i < Math.min(end, buffer.capacity()); i++)
                {
                    text.append(String.format("%02x", buffer.getByte(i)));
                }
                at = end;
            }
            else
            {
                at += LINE_LENGTH;
            }
        }
        return text.toString();
    }

    private static boolean isZero(final UnsafeBuffer buffer, final int at)
    {
        for (int i = at; i < Math.min(at + LINE_LENGTH, buffer.capacity()); i++)
        {
            if (buffer.getByte(i) != 0)
            {
                return false;
            }
        }
        return true;
    }
}
