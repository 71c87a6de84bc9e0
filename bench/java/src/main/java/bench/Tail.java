// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.cluster.client.AeronCluster;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;

/**
 * Calls a cluster on a fixed schedule, and times each call from when it was due. Each line of the input has a rate and
 * a duration in ms. After that run, the program writes the times to a file, as doubles.
 */
final class Tail
{
    private static final long TIMEOUT_NS = 60_000_000_000L;

    private final IdleStrategy idleStrategy = new BackoffIdleStrategy();
    private final AeronCluster cluster;
    private final UnsafeBuffer message;
    /** Responses come in the order of the calls. */
    private int responseCount;

    private Tail(final Arguments arguments)
    {
        message = new UnsafeBuffer(ByteBuffer.allocateDirect(arguments.integer("length")));
        cluster = AeronCluster.connect(new AeronCluster.Context()
            .aeron(arguments.connect())
            .ingressChannel("aeron:udp")
            .ingressEndpoints(arguments.text("ingress"))
            .egressChannel("aeron:udp?endpoint=localhost:0")
            .messageTimeoutNs(TIMEOUT_NS)
            .egressListener((sessionId, timestamp, buffer, offset, length, header) -> responseCount++));
    }

    static void run(final Arguments arguments) throws IOException
    {
        final Tail tail = new Tail(arguments);
        final Scanner input = new Scanner(System.in);
        while (input.hasNextInt())
        {
            write(arguments.text("timesFile"), tail.measure(input.nextInt(), input.nextInt()));
        }
        Runtime.getRuntime().halt(0);
    }

    private double[] measure(final int perSecond, final int durationMs)
    {
        final double intervalNs = 1e9 / perSecond;
        final double[] timesMs = new double[(int)(durationMs * 1e6 / intervalNs)];
        final long firstNs = System.nanoTime();
        responseCount = 0;
        for (int sent = 0, timed = 0; timed < timesMs.length;)
        {
            int workCount = 0;
            final boolean isDue = sent < timesMs.length && sent * intervalNs <= System.nanoTime() - firstNs;
            if (isDue && cluster.offer(message, 0, message.capacity()) > 0)
            {
                sent++;
                workCount++;
            }
            workCount += cluster.pollEgress();
            final long elapsedNs = System.nanoTime() - firstNs;
            for (; timed < responseCount; timed++)
            {
                timesMs[timed] = (elapsedNs - timed * intervalNs) / 1e6;
            }
            if (elapsedNs - timed * intervalNs > TIMEOUT_NS)
            {
                throw new IllegalStateException("a call has no response: index=" + timed);
            }
            idleStrategy.idle(workCount);
        }
        return timesMs;
    }

    private static void write(final String path, final double[] values) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocate(Double.BYTES * values.length).order(ByteOrder.nativeOrder());
        bytes.asDoubleBuffer().put(values);
        Files.move(Files.write(Path.of(path + ".new"), bytes.array()), Path.of(path));
    }
}
