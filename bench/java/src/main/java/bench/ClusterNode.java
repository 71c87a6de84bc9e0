// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;

/** A member with a service that sends each message back. System properties describe it. Ends when its input ends. */
final class ClusterNode implements ClusteredService
{
    private static final String ANY_PORT = "aeron:udp?endpoint=localhost:0";

    private Cluster cluster;

    static void run() throws Exception
    {
        ClusteredMediaDriver.launch(
            new MediaDriver.Context(),
            new Archive.Context().threadingMode(ArchiveThreadingMode.SHARED).replicationChannel(ANY_PORT),
            new ConsensusModule.Context().ingressChannel("aeron:udp").replicationChannel(ANY_PORT));
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context().clusteredService(new ClusterNode()));
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    public void onStart(final Cluster cluster, final Image snapshot)
    {
        this.cluster = cluster;
    }

    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        long result = session.offer(buffer, offset, length);
        while (result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION)
        {
            cluster.idleStrategy().idle();
            result = session.offer(buffer, offset, length);
        }
    }

    public void onSessionOpen(final ClientSession session, final long timestamp) {}

    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason) {}

    public void onTimerEvent(final long correlationId, final long timestamp) {}

    public void onTakeSnapshot(final ExclusivePublication publication) {}

    public void onRoleChange(final Cluster.Role role) {}

    public void onTerminate(final Cluster cluster) {}
}
