// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterBackup;
import io.aeron.cluster.ClusterBackupMediaDriver;
import io.aeron.cluster.ClusterTool;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.security.CredentialsSupplier;
import org.agrona.CloseHelper;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The Java ClusterTool and ClusterBackup. The tool changes system properties, so use a peer without nodes. */
final class ClusterToolSide implements AutoCloseable, CredentialsSupplier
{
    private ClusterBackupMediaDriver backup;

    void register(final Map<String, Peer.Command> commands)
    {
        commands.put("cluster-tool", this::runTool);
        commands.put("backup", this::launchBackup);
        commands.put("backup-status", (a) ->
        {
            final ClusterBackup.Context context = backup.clusterBackup().context();
            return ClusterBackup.State.get(context.stateCounter().get()) + ":" + context.liveLogPositionCounter().get();
        });
        commands.put("stop-backup", (a) ->
        {
            close();
            return "";
        });
    }

    /** driver directory, then the arguments of the tool. Returns the exit code, a space and the output, as hexadecimal bytes. */
    private synchronized String runTool(final String[] a)
    {
        System.setProperty("aeron.cluster.tool.timeout", "60s");
        System.setProperty("aeron.dir", a[0]);
        System.setProperty("aeron.archive.control.channel", "aeron:ipc");
        System.setProperty("aeron.archive.control.response.channel", "aeron:ipc");
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final PrintStream output = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try
        {
            final String[] arguments = Arrays.copyOfRange(a, 1, a.length);
            final int status = ClusterTool.commands().get(a[2]).action().act(new File(a[1]), System.out, arguments);
            final String result = (status & 0xff) + " " + printed.toString(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(result.getBytes(StandardCharsets.UTF_8));
        }
        finally
        {
            System.setOut(output);
            System.clearProperty("aeron.archive.control.channel");
            System.clearProperty("aeron.archive.control.response.channel");
        }
    }

    /** driver directory, backup directory, consensus endpoints of the members, own consensus endpoint. */
    private String launchBackup(final String[] a)
    {
        final String freePort = "aeron:udp?endpoint=localhost:0";
        backup = ClusterBackupMediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(a[0])
                .threadingMode(ThreadingMode.SHARED)
                .termBufferSparseFile(true)
                .dirDeleteOnShutdown(true),
            new Archive.Context()
                .aeronDirectoryName(a[0])
                .archiveDir(new File(a[1], "archive"))
                .segmentFileLength(1 << 20)
                .controlChannel(freePort)
                .replicationChannel(freePort)
                .threadingMode(ArchiveThreadingMode.SHARED),
            new ClusterBackup.Context()
                .aeronDirectoryName(a[0])
                .clusterDir(new File(a[1]))
                .clusterConsensusEndpoints(a[2])
                .consensusChannel("aeron:udp?term-length=64k|endpoint=" + a[3])
                .catchupEndpoint("localhost:0")
                .clusterBackupCoolDownIntervalNs(TimeUnit.SECONDS.toNanos(1))
                .credentialsSupplier(this)
                .terminationHook(() -> {})
                .clusterArchiveContext(
                    new AeronArchive.Context().controlRequestChannel("aeron:udp").controlResponseChannel(freePort)));
        return "";
    }

    public byte[] encodedCredentials()
    {
        return "admin:challenge".getBytes(StandardCharsets.US_ASCII);
    }

    public byte[] onChallenge(final byte[] challenge)
    {
        return "answer".getBytes(StandardCharsets.US_ASCII);
    }

    public void close()
    {
        CloseHelper.quietClose(backup);
        backup = null;
    }
}
