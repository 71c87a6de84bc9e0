// SPDX-License-Identifier: Apache-2.0
package interop;

import io.aeron.archive.ArchiveTool;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/** Runs the Java ArchiveTool without a process of its own. Not for commands that end the process: those that fail. */
final class ArchiveToolSide
{
    private ArchiveToolSide()
    {
    }

    static void register(final Map<String, Peer.Command> commands)
    {
        commands.put("archive-tool", ArchiveToolSide::run);
    }

    /** Arguments of the tool. Returns what it prints, as hexadecimal bytes. The answer to each of its questions is yes. */
    private static String run(final String[] arguments)
    {
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        synchronized (ArchiveToolSide.class) // the streams are those of the whole process
        {
            final PrintStream output = System.out;
            final InputStream input = System.in;
            System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
            System.setIn(new Yes());
            try
            {
                ArchiveTool.main(arguments);
            }
            finally
            {
                System.setOut(output);
                System.setIn(input);
            }
        }
        return HexFormat.of().formatHex(printed.toByteArray());
    }

    /** One answer a read: the tool drops what it has read behind the first line. */
    private static final class Yes extends InputStream
    {
        private static final byte[] ANSWER = "yes\n".getBytes(StandardCharsets.US_ASCII);

        public int read()
        {
            throw new UnsupportedOperationException();
        }

        public int read(final byte[] target, final int offset, final int length)
        {
            System.arraycopy(ANSWER, 0, target, offset, ANSWER.length);
            return ANSWER.length;
        }
    }
}
