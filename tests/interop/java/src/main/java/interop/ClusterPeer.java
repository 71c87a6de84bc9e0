// SPDX-License-Identifier: Apache-2.0
package interop;

import java.util.HashMap;
import java.util.Map;

/** A {@link Peer} that runs nodes of the Java cluster, whole or without their service, and its clients. */
public final class ClusterPeer
{
    private ClusterPeer()
    {
    }

    public static void main(final String[] arguments) throws Exception
    {
        final Map<String, Peer.Command> commands = new HashMap<>();
        try (ClusterNodes nodes = new ClusterNodes(); ClusterClientSide clients = new ClusterClientSide();
            ClusterToolSide tools = new ClusterToolSide())
        {
            nodes.register(commands);
            clients.register(commands);
            tools.register(commands);
            new Peer(commands).serve();
        }
    }
}
