// SPDX-License-Identifier: Apache-2.0
package interop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * The Java side of an interop test: one command a line on standard input, tab separated; one response a line,
 * {@code ok<TAB>value…} or {@code err<TAB>class<TAB>message}. Ends when its input ends.
 */
public final class Peer
{
    /** Runs one command. */
    interface Command
    {
        String run(String[] arguments) throws Exception;
    }

    private final Map<String, Command> commands;

    /** @param commands by name. */
    Peer(final Map<String, Command> commands)
    {
        this.commands = commands;
    }

    /** Between two attempts. A loop that spins would take the processor from the processes that it waits for. */
    static void pause()
    {
        LockSupport.parkNanos(200_000);
    }

    public static void main(final String[] arguments) throws Exception
    {
        final Map<String, Command> commands = new HashMap<>();
        try (DriverSide driver = new DriverSide(); ClientSide client = new ClientSide())
        {
            driver.register(commands);
            client.register(commands);
            new Peer(commands).serve();
        }
    }

    void serve() throws IOException
    {
        serve(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)), System.out);
    }

    /** Says that it is ready, then runs commands until the input ends. */
    void serve(final BufferedReader input, final PrintStream output) throws IOException
    {
        output.println("ready");
        output.flush();
        for (String line = input.readLine(); line != null; line = input.readLine())
        {
            output.println(execute(line.split("\t", -1)));
            output.flush();
        }
    }

    private String execute(final String[] words)
    {
        final Command command = commands.get(words[0]);
        if (command == null)
        {
            return "err\tUnknownCommand\t" + words[0];
        }
        try
        {
            final String value = command.run(Arrays.copyOfRange(words, 1, words.length));
            return value.isEmpty() ? "ok" : "ok\t" + value;
        }
        catch (final Throwable ex)
        {
            final String message = String.valueOf(ex.getMessage()).replace('\t', ' ').replace('\n', ' ');
            return "err\t" + ex.getClass().getSimpleName() + "\t" + message;
        }
    }
}
