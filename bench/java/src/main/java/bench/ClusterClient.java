// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/** A client of an echoing cluster. Measures throughput, and then round trips. */
final class ClusterClient
{
    private static final long PARK_NS = 10_000;
    private static final long CONNECT_LIMIT_NS = 60_000_000_000L;
    private static final int MOST_ROUND_TRIPS = 1_000_000;

    private final AeronCluster cluster;
    private final UnsafeBuffer message;
    private long sent;
    private long received;

    private ClusterClient(final Aeron aeron, final Arguments arguments)
    {
        message = new UnsafeBuffer(ByteBuffer.allocateDirect(arguments.integer("length")));
        cluster = AeronCluster.connect(new AeronCluster.Context()
            .aeron(aeron)
            .ingressChannel("aeron:udp")
            .ingressEndpoints(arguments.text("ingress"))
            .egressChannel("aeron:udp?endpoint=localhost:0")
            .messageTimeoutNs(CONNECT_LIMIT_NS)
            .egressListener((sessionId, timestamp, buffer, offset, length, header) -> received++));
    }

    static void run(final Arguments arguments)
    {
        try (Aeron aeron = arguments.connect())
        {
            final ClusterClient client = new ClusterClient(aeron, arguments);
            final long windowNs = arguments.millisecondsAsNs("windowMs");
            client.stream(arguments.millisecondsAsNs("warmUpMs"), arguments.integer("window"));
            final double rate = client.stream(windowNs, arguments.integer("window"));
            client.roundTrips(windowNs);
            final String percentiles = client.roundTrips(windowNs).toString();
            System.out.println(percentiles.replace("}", ",\"rate\":" + rate + "}"));
            client.cluster.close();
        }
    }

    private void poll()
    {
        if (cluster.pollEgress() == 0)
        {
            if (cluster.isClosed())
            {
                throw new IllegalStateException("the session was closed");
            }
            LockSupport.parkNanos(PARK_NS);
        }
    }

    private void sendUpTo(final int window)
    {
        while (sent - received < window && cluster.offer(message, 0, message.capacity()) > 0)
        {
            sent++;
        }
    }

    private double stream(final long durationNs, final int window)
    {
        final long before = received;
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < durationNs)
        {
            sendUpTo(window);
            poll();
        }
        while (received < sent)
        {
            poll();
        }
        return (received - before) * 1e9 / (System.nanoTime() - startNs);
    }

    private void roundTrip()
    {
        final long before = received;
        while (received == before)
        {
            sendUpTo(1);
            poll();
        }
    }

    private Latencies roundTrips(final long durationNs)
    {
        final Latencies latencies = new Latencies(MOST_ROUND_TRIPS);
        final long endNs = System.nanoTime() + durationNs;
        for (long startNs = System.nanoTime(); startNs < endNs && !latencies.isFull(); startNs = System.nanoTime())
        {
            roundTrip();
            latencies.add(System.nanoTime() - startNs);
        }
        return latencies;
    }
}
