// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.archive.client.RecordingEventsAdapter;
import io.aeron.archive.client.RecordingEventsListener;
import io.aeron.archive.client.ReplayParams;
import io.aeron.archive.client.ReplicationParams;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.archive.status.RecordingPos;
import io.aeron.security.CredentialsSupplier;
import org.agrona.concurrent.status.CountersReader;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/** The Java archive clients, named by the test. They use the Aeron client of {@link ClientSide}. */
final class ArchiveClientSide implements AutoCloseable
{
    /** An error code for which older versions have no constant. */
    private static final int EMPTY_RECORDING = 15;
    private static final int INVALID_POSITION = 16;
    private interface Operation
    {
        Object run(AeronArchive archive, String[] arguments) throws Exception;
    }

    private static final int EVENT_FRAGMENT_LIMIT = 10;

    private final ClientSide client;
    private final Map<String, AeronArchive> archives = new HashMap<>();
    private final List<String> signals = new CopyOnWriteArrayList<>();
    private final List<String> laterErrors = new CopyOnWriteArrayList<>();

    ArchiveClientSide(final ClientSide client)
    {
        this.client = client;
    }

    AeronArchive archive(final String name)
    {
        return archives.get(name);
    }

    void register(final Map<String, Peer.Command> commands)
    {
        commands.put("archive-connect", this::connect);
        commands.put("archive-signals", (a) -> signals(archives.get(a[0])));
        commands.put("archive-later-errors", (a) -> laterErrors(archives.get(a[0])));
        commands.put("recording-events", (a) -> recordingEvents(client.subscriptions().get(a[0])));
        registerRecording(commands);
        registerReplay(commands);
        registerQueries(commands);
        registerMaintenance(commands);
        registerReplication(commands);
        put(commands, "close", (archive, a) ->
        {
            archive.close();
            return "";
        });
    }

    /** Each operation is {@code archive-<name>}; its first argument names the archive client. */
    private void put(final Map<String, Peer.Command> commands, final String name, final Operation operation)
    {
        commands.put("archive-" + name, (a) ->
        {
            final String[] arguments = new String[a.length - 1];
            System.arraycopy(a, 1, arguments, 0, arguments.length);
            try
            {
                return String.valueOf(operation.run(archives.get(a[0]), arguments));
            }
            catch (final ArchiveException ex)
            {
                throw new IllegalStateException(text(ex), ex);
            }
        });
    }

    /**
     * name, request channel, response channel, then options: timeoutMs, credentials, response (to a challenge), requestStreamId.
     * Returns the control session id and the archive id.
     */
    private String connect(final String[] a)
    {
        final Map<String, String> options = Options.parse(a, 3);
        final AeronArchive.Context context = new AeronArchive.Context()
            .aeron(client.aeron())
            .ownsAeronClient(false)
            .controlRequestChannel(a[1])
            .controlResponseChannel(a[2])
            .recordingSignalConsumer((controlSessionId, correlationId, recordingId, subscriptionId, position, signal) ->
                signals.add(signal + " " + recordingId + " " + position))
            .errorHandler((ex) -> laterErrors.add(ex instanceof ArchiveException refusal ? text(refusal) : ex.getMessage()));
        if (options.containsKey("requestStreamId"))
        {
            context.controlRequestStreamId(Integer.parseInt(options.get("requestStreamId")));
        }
        if (options.containsKey("timeoutMs"))
        {
            context.messageTimeoutNs(Long.parseLong(options.get("timeoutMs")) * 1_000_000);
        }
        if (options.containsKey("credentials"))
        {
            context.credentialsSupplier(new Credentials(options.get("credentials"), options.get("response")));
        }
        try
        {
            final AeronArchive archive = AeronArchive.connect(context);
            archives.put(a[0], archive);
            return archive.controlSessionId() + "\t" + archive.archiveId();
        }
        catch (final ArchiveException ex)
        {
            throw new IllegalStateException(text(ex), ex);
        }
    }

    private record Credentials(String credentials, String response) implements CredentialsSupplier
    {
        public byte[] encodedCredentials()
        {
            return credentials.getBytes(StandardCharsets.US_ASCII);
        }

        public byte[] onChallenge(final byte[] endcodedChallenge)
        {
            return response.getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** Signals that came so far: {@code <signal> <recording id> <position>}. */
    private String signals(final AeronArchive archive)
    {
        while (archive.pollForRecordingSignals() > 0)
        {
            Thread.onSpinWait();
        }
        return String.join("\t", signals);
    }

    /** Errors of requests that had succeeded. */
    private String laterErrors(final AeronArchive archive)
    {
        archive.checkForErrorResponse();
        return String.join("\t", laterErrors);
    }

    private static String text(final ArchiveException ex)
    {
        // Not every version has names for these.
        final String name = ex.errorCode() == EMPTY_RECORDING ? "EMPTY_RECORDING" :
            ex.errorCode() == INVALID_POSITION ? "INVALID_POSITION" : ArchiveException.errorCodeAsString(ex.errorCode());
        return "errorCode=" + name + " " + ex.getMessage();
    }

    private static String recordingEvents(final Subscription subscription)
    {
        final StringJoiner events = new StringJoiner("\t");
        final RecordingEventsAdapter adapter = new RecordingEventsAdapter(new RecordingEventsListener()
        {
            public void onStart(
                final long recordingId,
                final long startPosition,
                final int sessionId,
                final int streamId,
                final String channel,
                final String sourceIdentity)
            {
                events.add("start " + recordingId + " " + startPosition + " " + sessionId + " " + streamId + " " +
                    channel + " " + sourceIdentity);
            }

            public void onProgress(final long recordingId, final long startPosition, final long position)
            {
                events.add("progress " + recordingId + " " + startPosition + " " + position);
            }

            public void onStop(final long recordingId, final long startPosition, final long stopPosition)
            {
                events.add("stop " + recordingId + " " + startPosition + " " + stopPosition);
            }
        }, subscription, EVENT_FRAGMENT_LIMIT);
        while (adapter.poll() > 0)
        {
            Thread.onSpinWait();
        }
        return events.toString();
    }

    private void registerRecording(final Map<String, Peer.Command> commands)
    {
        put(commands, "start-recording", (archive, a) -> archive.startRecording(
            a[0], Integer.parseInt(a[1]), SourceLocation.valueOf(a[2]), Boolean.parseBoolean(a[3])));
        put(commands, "extend-recording", (archive, a) -> archive.extendRecording(
            Long.parseLong(a[0]),
            a[1],
            Integer.parseInt(a[2]),
            SourceLocation.valueOf(a[3]),
            Boolean.parseBoolean(a[4])));
        put(commands, "stop-recording", (archive, a) ->
        {
            archive.stopRecording(a[0], Integer.parseInt(a[1]));
            return "";
        });
        put(commands, "stop-recording-subscription", (archive, a) ->
        {
            archive.stopRecording(Long.parseLong(a[0]));
            return "";
        });
        put(commands, "stop-recording-publication", (archive, a) ->
        {
            archive.stopRecording(client.publications().get(a[0]));
            return "";
        });
        put(commands, "try-stop-recording", (archive, a) -> archive.tryStopRecording(a[0], Integer.parseInt(a[1])));
        put(commands, "try-stop-recording-subscription", (archive, a) -> archive.tryStopRecording(Long.parseLong(a[0])));
        put(commands, "try-stop-recording-by-identity",
            (archive, a) -> archive.tryStopRecordingByIdentity(Long.parseLong(a[0])));
        put(commands, "add-recorded-publication",
            (archive, a) -> added(a[0], archive.addRecordedPublication(a[1], Integer.parseInt(a[2]))));
        put(commands, "add-recorded-exclusive-publication",
            (archive, a) -> added(a[0], archive.addRecordedExclusivePublication(a[1], Integer.parseInt(a[2]))));
    }

    private int added(final String name, final Publication publication)
    {
        client.publications().put(name, publication);
        return publication.sessionId();
    }

    private void registerReplay(final Map<String, Peer.Command> commands)
    {
        // recording id, channel, stream id, then ReplayParams
        put(commands, "start-replay", (archive, a) ->
            archive.startReplay(Long.parseLong(a[0]), a[1], Integer.parseInt(a[2]), replayParams(a, 3)));
        // name of the subscription, recording id, channel, stream id, then ReplayParams
        put(commands, "replay", (archive, a) ->
        {
            final Subscription subscription =
                archive.replay(Long.parseLong(a[1]), a[2], Integer.parseInt(a[3]), replayParams(a, 4));
            client.subscriptions().put(a[0], subscription);
            return "";
        });
        put(commands, "stop-replay", (archive, a) ->
        {
            archive.stopReplay(Long.parseLong(a[0]));
            return "";
        });
        put(commands, "stop-all-replays", (archive, a) ->
        {
            archive.stopAllReplays(Long.parseLong(a[0]));
            return "";
        });
    }

    private static ReplayParams replayParams(final String[] a, final int from)
    {
        final ReplayParams params = new ReplayParams();
        Options.parse(a, from).forEach((name, value) ->
        {
            switch (name)
            {
                case "position" -> params.position(Long.parseLong(value));
                case "length" -> params.length(Long.parseLong(value));
                case "boundingLimitCounterId" -> params.boundingLimitCounterId(Integer.parseInt(value));
                case "fileIoMaxLength" -> params.fileIoMaxLength(Integer.parseInt(value));
                default -> throw new IllegalArgumentException(name);
            }
        });
        return params;
    }

    private void registerQueries(final Map<String, Peer.Command> commands)
    {
        put(commands, "list-recordings", (archive, a) ->
        {
            final ArchiveDescriptors found = new ArchiveDescriptors();
            archive.listRecordings(Long.parseLong(a[0]), Integer.parseInt(a[1]), found);
            return found;
        });
        put(commands, "list-recordings-for-uri", (archive, a) ->
        {
            final ArchiveDescriptors found = new ArchiveDescriptors();
            archive.listRecordingsForUri(
                Long.parseLong(a[0]), Integer.parseInt(a[1]), a[2], Integer.parseInt(a[3]), found);
            return found;
        });
        put(commands, "list-recording", (archive, a) ->
        {
            final ArchiveDescriptors found = new ArchiveDescriptors();
            archive.listRecording(Long.parseLong(a[0]), found);
            return found;
        });
        // first index, count, channel fragment, stream id (empty: any)
        put(commands, "list-recording-subscriptions", (archive, a) ->
        {
            final StringJoiner found = new StringJoiner("\t");
            archive.listRecordingSubscriptions(
                Integer.parseInt(a[0]),
                Integer.parseInt(a[1]),
                a[2],
                a[3].isEmpty() ? 0 : Integer.parseInt(a[3]),
                !a[3].isEmpty(),
                (controlSessionId, correlationId, subscriptionId, streamId, strippedChannel) ->
                    found.add(subscriptionId + " " + streamId + " " + strippedChannel));
            return found;
        });
        put(commands, "find-last-matching-recording", (archive, a) -> archive.findLastMatchingRecording(
            Long.parseLong(a[0]), a[1], Integer.parseInt(a[2]), Integer.parseInt(a[3])));
        put(commands, "start-position", (archive, a) -> archive.getStartPosition(Long.parseLong(a[0])));
        put(commands, "stop-position", (archive, a) -> archive.getStopPosition(Long.parseLong(a[0])));
        put(commands, "recording-position", (archive, a) -> archive.getRecordingPosition(Long.parseLong(a[0])));
        put(commands, "max-recorded-position", (archive, a) -> archive.getMaxRecordedPosition(Long.parseLong(a[0])));
        put(commands, "recording-counter", (archive, a) -> recordingCounter(archive, Integer.parseInt(a[0])));
    }

    /** counter id, recording id and source identity of the recording of a session; the counter id is -1 where there is none. */
    private String recordingCounter(final AeronArchive archive, final int sessionId)
    {
        final CountersReader counters = client.aeron().countersReader();
        final int counterId = RecordingPos.findCounterIdBySession(counters, sessionId, archive.archiveId());
        if (counterId == CountersReader.NULL_COUNTER_ID)
        {
            return "-1\t-1\t";
        }
        return counterId + "\t" + RecordingPos.getRecordingId(counters, counterId) +
            "\t" + RecordingPos.getSourceIdentity(counters, counterId);
    }

    private void registerMaintenance(final Map<String, Peer.Command> commands)
    {
        put(commands, "truncate-recording",
            (archive, a) -> archive.truncateRecording(Long.parseLong(a[0]), Long.parseLong(a[1])));
        put(commands, "purge-recording", (archive, a) -> archive.purgeRecording(Long.parseLong(a[0])));
        put(commands, "detach-segments", (archive, a) ->
        {
            archive.detachSegments(Long.parseLong(a[0]), Long.parseLong(a[1]));
            return "";
        });
        put(commands, "delete-detached-segments", (archive, a) -> archive.deleteDetachedSegments(Long.parseLong(a[0])));
        put(commands, "purge-segments",
            (archive, a) -> archive.purgeSegments(Long.parseLong(a[0]), Long.parseLong(a[1])));
        put(commands, "attach-segments", (archive, a) -> archive.attachSegments(Long.parseLong(a[0])));
        put(commands, "migrate-segments",
            (archive, a) -> archive.migrateSegments(Long.parseLong(a[0]), Long.parseLong(a[1])));
        put(commands, "update-channel", (archive, a) ->
        {
            Newer.call(AeronArchive.class, archive, "updateChannel",
                new Class<?>[]{ long.class, String.class }, Long.parseLong(a[0]), a[1]);
            return "";
        });
    }

    private void registerReplication(final Map<String, Peer.Command> commands)
    {
        // source recording id, source control stream id, source control channel, then ReplicationParams
        put(commands, "replicate", (archive, a) ->
            archive.replicate(Long.parseLong(a[0]), Integer.parseInt(a[1]), a[2], replicationParams(a)));
        put(commands, "stop-replication", (archive, a) ->
        {
            archive.stopReplication(Long.parseLong(a[0]));
            return "";
        });
        put(commands, "try-stop-replication", (archive, a) -> archive.tryStopReplication(Long.parseLong(a[0])));
    }

    private static ReplicationParams replicationParams(final String[] a)
    {
        final ReplicationParams params = new ReplicationParams();
        Options.parse(a, 3).forEach((name, value) ->
        {
            switch (name)
            {
                case "stopPosition" -> params.stopPosition(Long.parseLong(value));
                case "dstRecordingId" -> params.dstRecordingId(Long.parseLong(value));
                case "liveDestination" -> params.liveDestination(value);
                case "replicationChannel" -> params.replicationChannel(value);
                case "channelTagId" -> params.channelTagId(Long.parseLong(value));
                case "subscriptionTagId" -> params.subscriptionTagId(Long.parseLong(value));
                case "fileIoMaxLength" -> params.fileIoMaxLength(Integer.parseInt(value));
                case "replicationSessionId" -> params.replicationSessionId(Integer.parseInt(value));
                case "encodedCredentials" -> params.encodedCredentials(value.getBytes(StandardCharsets.US_ASCII));
                case "srcResponseChannel" -> params.srcResponseChannel(value);
                default -> throw new IllegalArgumentException(name);
            }
        });
        return params;
    }

    public void close()
    {
        archives.values().forEach(AeronArchive::close);
        archives.clear();
    }
}
