// SPDX-License-Identifier: Apache-2.0
package interop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Properties;
import java.util.stream.Collectors;

/** Loads each line of standard input as a properties file, and prints its pairs. All text is UTF-8 in hex. */
public final class LoadProperties {
    public static void main(final String[] args) throws IOException {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            final Properties properties = new Properties();
            try {
                properties.load(new StringReader(new String(HexFormat.of().parseHex(line), StandardCharsets.UTF_8)));
                System.out.println(properties.stringPropertyNames().stream()
                    .map(name -> hex(name) + "=" + hex(properties.getProperty(name)))
                    .sorted()
                    .collect(Collectors.joining(",")));
            } catch (final IllegalArgumentException error) {
                System.out.println("rejected");
            }
        }
    }

    private static String hex(final String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
