// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.status.RecordingPos;
import io.aeron.logbuffer.FragmentHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;

import java.util.Arrays;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;

/** Publishes until everything is recorded, takes the delay of single messages, and replays the recording. */
final class Recording
{
    private static final String CHANNEL = CommonContext.IPC_CHANNEL;
    private static final int RECORDED_STREAM_ID = 1001;
    private static final int REPLAY_STREAM_ID = 1002;
    private static final int PLAIN_BURST_STREAM_ID = 1003;
    private static final int RECORDED_BURST_STREAM_ID = 1004;
    private static final String BURST_CHANNEL = "aeron:ipc?term-length=4m";
    private static final int BURST_BYTES = 256 * 1024;
    private static final int TURNS = 5;
    private static final int BURSTS = 600;
    private static final int HEADER_LENGTH = 32;
    private static final int FRAGMENT_LIMIT = 10;
    private static final FragmentHandler IGNORE = (buffer, offset, length, header) -> {};

    private final AeronArchive archive;
    private final CountersReader counters;
    private final ExclusivePublication publication;
    private final UnsafeBuffer message;
    private final int counterId;
    private long received;

    private Recording(final AeronArchive archive, final int length)
    {
        this.archive = archive;
        this.counters = archive.context().aeron().countersReader();
        this.publication = archive.addRecordedExclusivePublication(CHANNEL, RECORDED_STREAM_ID);
        this.message = Batch.message(length);
        this.counterId = findCounter(publication);
    }

    private int findCounter(final ExclusivePublication recorded)
    {
        int id = CountersReader.NULL_COUNTER_ID;
        while (id == CountersReader.NULL_COUNTER_ID)
        {
            id = RecordingPos.findCounterIdBySession(counters, recorded.sessionId(), archive.archiveId());
        }
        return id;
    }

    static void run(final Arguments arguments)
    {
        final int count = arguments.integer("count");
        try (Aeron aeron = arguments.connect();
            AeronArchive archive = AeronArchive.connect(new AeronArchive.Context()
                .aeron(aeron)
                .ownsAeronClient(false)
                .controlRequestChannel(AeronArchive.Configuration.localControlChannel())
                .controlRequestStreamId(AeronArchive.Configuration.localControlStreamId())
                .controlResponseChannel(CHANNEL)))
        {
            final Recording recording = new Recording(archive, arguments.integer("length"));
            final long recordingId = RecordingPos.getRecordingId(recording.counters, recording.counterId);
            recording.record(arguments.integer("warmUpCount"));
            final double recordNs = median(() -> recording.record(count / TURNS));
            final String delays = recording.delays(new Latencies(arguments.integer("delays"))).toString();
            recording.publication.close();
            recording.replay(recordingId);
            final double replayNs = median(() -> recording.replay(recordingId));
            final String bursts = recording.bursts(
                aeron.addExclusivePublication(BURST_CHANNEL, PLAIN_BURST_STREAM_ID),
                archive.addRecordedExclusivePublication(BURST_CHANNEL, RECORDED_BURST_STREAM_ID));
            System.out.println(
                "{\"recordNs\":" + recordNs + ",\"replayNs\":" + replayNs + "," + bursts + "," + delays.substring(1));
        }
    }

    private static double median(final DoubleSupplier turn)
    {
        return DoubleStream.generate(turn).limit(TURNS).sorted().toArray()[TURNS / 2];
    }

    private double record(final int messages)
    {
        final long startNs = System.nanoTime();
        for (int sent = 0; sent < messages;)
        {
            if (publication.offer(message, 0, message.capacity()) > 0)
            {
                sent++;
            }
        }
        awaitRecorded(publication.position(), counterId);
        return (System.nanoTime() - startNs) / (double)messages;
    }

    private void awaitRecorded(final long position, final int id)
    {
        while (counters.getCounterValue(id) < position)
        {
            Thread.onSpinWait();
        }
    }

    private Latencies delays(final Latencies latencies)
    {
        while (!latencies.isFull())
        {
            final long startNs = System.nanoTime();
            final long position = publication.offer(message, 0, message.capacity());
            if (position > 0)
            {
                awaitRecorded(position, counterId);
                latencies.add(System.nanoTime() - startNs);
            }
        }
        return latencies;
    }

    private String bursts(final ExclusivePublication plain, final ExclusivePublication recorded)
    {
        final Aeron aeron = archive.context().aeron();
        final long[] plainNs = new long[BURSTS];
        final long[] recordedNs = new long[BURSTS];
        try (Subscription plainReader = aeron.addSubscription(BURST_CHANNEL, plain.streamId());
            Subscription recordedReader = aeron.addSubscription(BURST_CHANNEL, recorded.streamId()))
        {
            final int burstCounterId = findCounter(recorded);
            for (int i = 0; i < BURSTS; i++)
            {
                plainNs[i] = burst(plain, plainReader);
                recordedNs[i] = burst(recorded, recordedReader);
                awaitRecorded(recorded.position(), burstCounterId);
            }
        }
        Arrays.sort(plainNs);
        Arrays.sort(recordedNs);
        return "\"plainBurstNs\":" + plainNs[BURSTS / 2] + ",\"recordedBurstNs\":" + recordedNs[BURSTS / 2];
    }

    private long burst(final ExclusivePublication target, final Subscription reader)
    {
        while (reader.poll(IGNORE, BURST_BYTES) > 0 || !reader.isConnected() ||
            target.availableWindow() < 2 * BURST_BYTES)
        {
            Thread.onSpinWait();
        }
        final long startNs = System.nanoTime();
        offerAll(target, BURST_BYTES / (message.capacity() + HEADER_LENGTH));
        return System.nanoTime() - startNs;
    }

    private void offerAll(final ExclusivePublication target, final int messages)
    {
        for (int sent = 0; sent < messages;)
        {
            if (target.offer(message, 0, message.capacity()) > 0)
            {
                sent++;
            }
        }
    }

    private double replay(final long recordingId)
    {
        while (archive.getStopPosition(recordingId) == AeronArchive.NULL_POSITION)
        {
            Thread.yield();
        }
        received = 0;
        final FragmentHandler handler = (buffer, offset, length, header) -> received++;
        final long startNs = System.nanoTime();
        try (Subscription subscription =
            archive.replay(recordingId, 0, AeronArchive.NULL_LENGTH, CHANNEL, REPLAY_STREAM_ID))
        {
            while (!subscription.isConnected())
            {
                Thread.onSpinWait();
            }
            final Image image = subscription.imageAtIndex(0);
            while (!image.isEndOfStream() && !image.isClosed())
            {
                image.poll(handler, FRAGMENT_LIMIT);
            }
        }
        return (System.nanoTime() - startNs) / (double)received;
    }
}
