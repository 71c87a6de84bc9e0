// SPDX-License-Identifier: Apache-2.0
package bench;

import io.aeron.driver.MediaDriver;

/** The driver; its settings are system properties. Ends when its input ends. */
final class Driver
{
    static void run(final Arguments arguments) throws Exception
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(arguments.text("directory"))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true);
        try (MediaDriver ignore = MediaDriver.launch(context))
        {
            while (System.in.read() >= 0)
            {
                Thread.onSpinWait();
            }
        }
    }
}
