// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.status.RecordingPos;
import io.aeron.cluster.client.AeronCluster;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Calls on a fixed schedule, each timed from when it was due. Answers come in the order of the calls. It writes the time of
 * its start and the times of the calls to files, as doubles, and ends when its input ends.
 */
final class Tail
{
    private static final int STREAM_ID = 1001;
    private static final long PATIENCE_NS = 60_000_000_000L;

    private final Arguments arguments;
    private final IdleStrategy idleStrategy = new BackoffIdleStrategy();
    private int answered;

    private Tail(final Arguments arguments)
    {
        this.arguments = arguments;
    }

    static void run(final Arguments arguments) throws IOException
    {
        final Tail tail = new Tail(arguments);
        final Aeron aeron = arguments.connect();
        switch (arguments.text("job"))
        {
            case "respond" -> tail.respond(aeron);
            case "udp" -> tail.request(aeron);
            case "archive" -> tail.record(aeron);
            case "cluster" -> tail.callCluster(aeron);
            default -> throw new IllegalArgumentException(arguments.text("job"));
        }
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private String channel(final String name)
    {
        return "aeron:udp?endpoint=" + arguments.text(name);
    }

    private void respond(final Aeron aeron)
    {
        final ExclusivePublication responses = aeron.addExclusivePublication(channel("responses"), STREAM_ID);
        await(responses::isConnected);
        final Subscription requests = aeron.addSubscription(channel("requests"), STREAM_ID);
        final FragmentAssembler echo = new FragmentAssembler(
            (buffer, offset, length, header) -> await(() -> responses.offer(buffer, offset, length) > 0));
        final Thread thread = new Thread(() ->
        {
            while (!requests.isClosed())
            {
                idleStrategy.idle(requests.poll(echo, Receiving.FRAGMENT_LIMIT));
            }
        });
        thread.start();
    }

    private void request(final Aeron aeron) throws IOException
    {
        final Subscription responses = aeron.addSubscription(channel("responses"), STREAM_ID);
        final ExclusivePublication requests = aeron.addExclusivePublication(channel("requests"), STREAM_ID);
        final FragmentAssembler counter = new FragmentAssembler((buffer, offset, length, header) -> answered++);
        final UnsafeBuffer message = message();
        await(requests::isConnected);
        measure(() -> requests.offer(message) > 0, () -> responses.poll(counter, Receiving.FRAGMENT_LIMIT));
    }

    private void record(final Aeron aeron) throws IOException
    {
        final AeronArchive archive = AeronArchive.connect(new AeronArchive.Context()
            .aeron(aeron)
            .messageTimeoutNs(PATIENCE_NS)
            .controlRequestChannel(AeronArchive.Configuration.localControlChannel())
            .controlRequestStreamId(AeronArchive.Configuration.localControlStreamId())
            .controlResponseChannel(CommonContext.IPC_CHANNEL));
        final ExclusivePublication publication =
            archive.addRecordedExclusivePublication(CommonContext.IPC_CHANNEL, STREAM_ID);
        final CountersReader counters = aeron.countersReader();
        final IntSupplier find =
            () -> RecordingPos.findCounterIdBySession(counters, publication.sessionId(), archive.archiveId());
        await(() -> find.getAsInt() != CountersReader.NULL_COUNTER_ID);
        final int counterId = find.getAsInt();
        final ArrayDeque<Long> positions = new ArrayDeque<>();
        final UnsafeBuffer message = message();
        measure(() -> publication.offer(message) > 0 && positions.add(publication.position()), () ->
        {
            final int before = answered;
            while (!positions.isEmpty() && positions.peek() <= counters.getCounterValue(counterId))
            {
                positions.remove();
                answered++;
            }
            return answered - before;
        });
    }

    private void callCluster(final Aeron aeron) throws IOException
    {
        final AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
            .aeron(aeron)
            .ingressChannel("aeron:udp")
            .ingressEndpoints(arguments.text("ingress"))
            .egressChannel("aeron:udp?endpoint=localhost:0")
            .messageTimeoutNs(PATIENCE_NS)
            .egressListener((sessionId, timestamp, buffer, offset, length, header) -> answered++));
        final UnsafeBuffer message = message();
        measure(() -> cluster.offer(message, 0, message.capacity()) > 0, cluster::pollEgress);
    }

    private UnsafeBuffer message()
    {
        return new UnsafeBuffer(ByteBuffer.allocateDirect(arguments.integer("length")));
    }

    private void measure(final BooleanSupplier send, final IntSupplier poll) throws IOException
    {
        final double intervalNs = 1e9 / arguments.integer("perSecond");
        // The other contenders have half as much again, in a closed loop.
        final long warmUpNs = arguments.millisecondsAsNs("warmUpMs") * 3 / 2;
        final int warmUpCount = (int)(warmUpNs / intervalNs);
        final double[] timesMs = new double[warmUpCount + (int)(arguments.millisecondsAsNs("durationMs") / intervalNs)];
        final long firstNs = System.nanoTime();
        write("startFile", System.currentTimeMillis() + warmUpNs / 1e6);
        for (int sent = 0, timed = 0; timed < timesMs.length;)
        {
            int workCount = 0;
            if (sent < timesMs.length && sent * intervalNs <= System.nanoTime() - firstNs && send.getAsBoolean())
            {
                sent++;
                workCount++;
            }
            workCount += poll.getAsInt();
            final long elapsedNs = System.nanoTime() - firstNs;
            for (; timed < answered; timed++)
            {
                timesMs[timed] = (elapsedNs - timed * intervalNs) / 1e6;
            }
            if (elapsedNs - timed * intervalNs > PATIENCE_NS)
            {
                throw new IllegalStateException("a call has no answer: index=" + timed);
            }
            idleStrategy.idle(workCount);
        }
        write("timesFile", Arrays.copyOfRange(timesMs, warmUpCount, timesMs.length));
    }

    private void write(final String name, final double... values) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocate(Double.BYTES * values.length).order(ByteOrder.nativeOrder());
        bytes.asDoubleBuffer().put(values);
        Files.move(Files.write(Path.of(arguments.text(name) + ".new"), bytes.array()), Path.of(arguments.text(name)));
    }

    private void await(final BooleanSupplier condition)
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > PATIENCE_NS)
            {
                throw new IllegalStateException("the other side does not take part");
            }
            idleStrategy.idle();
        }
    }
}
