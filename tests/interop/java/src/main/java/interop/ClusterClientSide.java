// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.security.CredentialsSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Clients of a cluster, of Java Aeron. */
final class ClusterClientSide implements AutoCloseable
{
    private static final long LIMIT_MS = 30_000;

    private static final class Client
    {
        final ArrayDeque<String> received = new ArrayDeque<>();
        AeronCluster cluster;
    }

    private record Challenged(String response) implements CredentialsSupplier
    {
        public byte[] encodedCredentials()
        {
            return "admin:challenge".getBytes(StandardCharsets.US_ASCII);
        }

        public byte[] onChallenge(final byte[] challenge)
        {
            final boolean isExpected = "question".equals(new String(challenge, StandardCharsets.US_ASCII));
            return (isExpected ? response : "").getBytes(StandardCharsets.US_ASCII);
        }
    }

    private final Map<String, Client> clients = new HashMap<>();

    void register(final Map<String, Peer.Command> commands)
    {
        commands.put("cluster-connect", this::connect);
        commands.put("cluster-ask", this::ask);
        commands.put("cluster-close", (a) ->
        {
            clients.remove(a[0]).cluster.close();
            return "";
        });
    }

    /** name, driver directory, ingress endpoints, and optionally the response to a challenge. */
    private String connect(final String[] a)
    {
        final Client client = new Client();
        client.cluster = AeronCluster.connect(new AeronCluster.Context()
            .aeronDirectoryName(a[1])
            .messageTimeoutNs(LIMIT_MS * 1_000_000)
            .ingressChannel("aeron:udp")
            .ingressEndpoints(a[2])
            .credentialsSupplier(a.length > 3 ? new Challenged(a[3]) : null)
            .egressChannel("aeron:udp?endpoint=localhost:0")
            .egressListener((sessionId, timestamp, buffer, offset, length, header) ->
                client.received.add(buffer.getStringWithoutLengthUtf8(offset, length))));
        clients.put(a[0], client);
        return Long.toString(client.cluster.clusterSessionId());
    }

    /** name, text. Returns the next message of the cluster. */
    private String ask(final String[] a)
    {
        final Client client = clients.get(a[0]);
        final UnsafeBuffer message = new UnsafeBuffer(a[1].getBytes(StandardCharsets.UTF_8));
        final long deadlineMs = System.currentTimeMillis() + LIMIT_MS;
        boolean isSent = false;
        while (client.received.isEmpty())
        {
            isSent = isSent || client.cluster.offer(message, 0, message.capacity()) > 0;
            client.cluster.pollEgress();
            if (System.currentTimeMillis() > deadlineMs)
            {
                throw new IllegalStateException("no response: isSent=" + isSent);
            }
            LockSupport.parkNanos(1_000_000);
        }
        return client.received.remove();
    }

    public void close()
    {
        clients.values().forEach((client) -> CloseHelper.quietClose(client.cluster));
    }
}
