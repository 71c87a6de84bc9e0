// SPDX-License-Identifier: Apache-2.0
/*
 * Prints files that the Java cluster has written, for cluster-files.test.ts:
 *   java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED \
 *     -cp aeron-all-1.51.0.jar ClusterFiles.java > cluster-files.golden.json
 * A row is "<length> <offset>:<hex> ...": the stretches that are not zero.
 */

import io.aeron.AeronVersion;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.mark.ClusterComponentType;
import io.aeron.cluster.service.ClusterMarkFile;
import java.io.File;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.agrona.IoUtil;

public class ClusterFiles
{
    private static final int LINE_LENGTH = 16;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final List<String> ROWS = new ArrayList<>();

    public static void main(final String[] args) throws Exception
    {
        final File directory = Files.createTempDirectory("cluster-golden").toFile();
        ROWS.add("  \"aeronVersion\": \"" + AeronVersion.VERSION + "\"");
        writeRecordingLog(directory);
        writeNodeState(directory);
        writeMarkFile(directory);
        IoUtil.delete(directory, false);
        System.out.println("{\n" + String.join(",\n", ROWS) + "\n}");
    }

    private static void writeRecordingLog(final File directory) throws Exception
    {
        try (RecordingLog log = new RecordingLog(directory, true))
        {
            log.appendTerm(3, 0, 0, NOW_MS);
            log.appendSnapshot(5, 0, 0, 640, NOW_MS + 1, 0);
            log.appendSnapshot(6, 0, 0, 640, NOW_MS + 1, -1);
            log.appendTerm(3, 1, 960, NOW_MS + 2);
            log.appendStandbySnapshot(9, 1, 960, 1280, NOW_MS + 3, 0, "archive.standby.example.com:8010");
            log.appendSnapshot(7, 1, 960, 1600, NOW_MS + 4, 0);
            log.appendSnapshot(8, 1, 960, 1600, NOW_MS + 4, -1);
            log.invalidateLatestSnapshot();
            log.commitLogPosition(1, 1920);
        }
        row("recording.log", new File(directory, "recording.log"));
    }

    private static void writeNodeState(final File directory) throws Exception
    {
        try (NodeStateFile state = new NodeStateFile(directory, true, 1))
        {
            row("node-state-new.dat", new File(directory, NodeStateFile.FILENAME));
            state.updateCandidateTermId(5, 1920, NOW_MS);
        }
        row("node-state.dat", new File(directory, NodeStateFile.FILENAME));
    }

    private static void writeMarkFile(final File directory) throws Exception
    {
        final File file = new File(directory, ClusterMarkFile.FILENAME);
        try (ClusterMarkFile mark = new ClusterMarkFile(
            file, ClusterComponentType.CONSENSUS_MODULE, 1024 * 1024, () -> NOW_MS, 10_000, 4096))
        {
            mark.encoder()
                .archiveStreamId(10)
                .serviceStreamId(104)
                .consensusModuleStreamId(105)
                .ingressStreamId(101)
                .memberId(2)
                .serviceId(-1)
                .clusterId(7)
                .aeronDirectory("/dev/shm/aeron")
                .controlChannel("aeron:ipc?term-length=128k")
                .ingressChannel("aeron:udp")
                .serviceName("")
                .authenticator("io.aeron.security.DefaultAuthenticatorSupplier")
                .servicesClusterDir("/var/cluster");
            mark.signalReady(NOW_MS + 1);
        }
        row("cluster-mark.dat", file);
    }

    private static void row(final String name, final File file) throws Exception
    {
        final byte[] bytes = Files.readAllBytes(file.toPath());
        final StringBuilder text = new StringBuilder().append(bytes.length);
        for (int at = 0; at < bytes.length; at += LINE_LENGTH)
        {
            final StringBuilder line = new StringBuilder();
            boolean isEmpty = true;
            for (int i = at; i < Math.min(at + LINE_LENGTH, bytes.length); i++)
            {
                isEmpty = isEmpty && bytes[i] == 0;
                line.append(String.format("%02x", bytes[i]));
            }
            if (!isEmpty)
            {
                text.append(' ').append(at).append(':').append(line);
            }
        }
        ROWS.add("  \"" + name + "\": \"" + text + "\"");
    }
}
