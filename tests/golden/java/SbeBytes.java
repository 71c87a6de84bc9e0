// SPDX-License-Identifier: Apache-2.0
/*
 * Prints each SBE message of archive and cluster as Java Aeron encodes it, with its fields, for sbe.test.ts:
 *   java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED -cp aeron-all-1.51.0.jar SbeBytes.java > sbe.golden.json
 * The files of older releases, sbe-1.40.0.golden.json and sbe-1.32.0.golden.json, are made the same way from their jars.
 *
 * The schemas in the jar say which messages and fields there are. Each field gets a value that follows from its id.
 */

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

public class SbeBytes
{
    private static final String[] SCHEMAS = {
        "archive/aeron-archive-codecs.xml", "archive/aeron-archive-mark-codecs.xml",
        "cluster/aeron-cluster-codecs.xml", "cluster/aeron-cluster-mark-codecs.xml",
        "cluster/aeron-cluster-node-state-codecs.xml" };
    private static final int ELEMENTS_IN_GROUP = 2;

    public static void main(final String[] args) throws Exception
    {
        final List<String> rows = new ArrayList<>();
        rows.add("  \"aeronVersion\": \"" + io.aeron.Aeron.class.getPackage().getImplementationVersion() + "\"");
        for (final String schema : SCHEMAS)
        {
            final var stream = io.aeron.Aeron.class.getClassLoader().getResourceAsStream(schema);
            if (null != stream)
            {
                final Element root = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(stream).getDocumentElement();
                for (final Element message : children(root, "sbe:message"))
                {
                    rows.add(row(root, message));
                }
            }
        }
        System.out.println("{\n" + String.join(",\n", rows) + "\n}");
    }

    private static String row(final Element schema, final Element message) throws Exception
    {
        final String codecs = schema.getAttribute("package") + ".";
        final Object header = Class.forName(codecs + "MessageHeaderEncoder").getConstructor().newInstance();
        final Object encoder =
            Class.forName(codecs + capitalized(message.getAttribute("name")) + "Encoder").getConstructor().newInstance();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
        encoder.getClass().getMethod("wrapAndApplyHeader", MutableDirectBuffer.class, int.class, header.getClass())
            .invoke(encoder, buffer, 0, header);
        final String fields = encode(encoder, message);
        final int length = (int)header.getClass().getMethod("encodedLength").invoke(header) +
            (int)encoder.getClass().getMethod("encodedLength").invoke(encoder);
        return "  \"" + schema.getAttribute("id") + "/" + message.getAttribute("id") + "\": {\n    \"fields\": " + fields +
            ",\n    \"bytes\": \"" + hex(buffer.byteArray(), length) + "\"\n  }";
    }

    /** Sets all fields of a message or of an element of a group, in the order of the schema. */
    private static String encode(final Object encoder, final Element block) throws Exception
    {
        final StringJoiner fields = new StringJoiner(", ", "{ ", " }");
        for (final Element field : children(block, "field", "group", "data"))
        {
            final String value = switch (field.getTagName())
            {
                case "group" -> encodeGroup(encoder, field);
                case "data" -> encodeData(encoder, field);
                default -> encodeField(encoder, field);
            };
            fields.add("\"" + field.getAttribute("name") + "\": " + value);
        }
        return fields.toString().equals("{  }") ? "{}" : fields.toString();
    }

    private static String encodeGroup(final Object encoder, final Element group) throws Exception
    {
        final Object elements =
            encoder.getClass().getMethod(group.getAttribute("name") + "Count", int.class).invoke(encoder, ELEMENTS_IN_GROUP);
        final StringJoiner values = new StringJoiner(", ", "[", "]");
        for (int i = 0; i < ELEMENTS_IN_GROUP; i++)
        {
            elements.getClass().getMethod("next").invoke(elements);
            values.add(encode(elements, group));
        }
        return values.toString();
    }

    private static String encodeData(final Object encoder, final Element data) throws Exception
    {
        final String name = data.getAttribute("name");
        final String text = name + "-" + id(data);
        final byte[] bytes = text.getBytes("US-ASCII");
        final Method put = encoder.getClass().getMethod("put" + capitalized(name), byte[].class, int.class, int.class);
        put.invoke(encoder, bytes, 0, bytes.length);
        return "varAsciiEncoding".equals(data.getAttribute("type")) ?
            "\"" + text + "\"" : "{ \"hex\": \"" + hex(bytes, bytes.length) + "\" }";
    }

    private static String encodeField(final Object encoder, final Element field) throws Exception
    {
        final Method setter = Stream.of(encoder.getClass().getMethods())
            .filter((method) -> method.getName().equals(field.getAttribute("name")) && 1 == method.getParameterCount())
            .findFirst().orElseThrow();
        final Class<?> type = setter.getParameterTypes()[0];
        if (type.isEnum())
        {
            final Object[] values = type.getEnumConstants();
            final Object value = values[id(field) % (values.length - 1)]; // the last one is the null value
            setter.invoke(encoder, value);
            return type.getMethod("value").invoke(value).toString();
        }
        // Long values are exact as doubles, because most of them are numbers on the other side.
        final long value = long.class == type ? (id(field) % 2 == 0 ? -1 : 1) * (0x10203040506L + id(field)) :
            int.class == type ? (id(field) % 2 == 0 ? -1 : 1) * (0x1020304 + id(field)) : id(field);
        setter.invoke(encoder, long.class == type ? (Object)value : int.class == type ? (Object)(int)value :
            short.class == type ? (Object)(short)value : (Object)(byte)value);
        return Long.toString(value);
    }

    private static int id(final Element field)
    {
        return Integer.parseInt(field.getAttribute("id"));
    }

    private static String capitalized(final String name)
    {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private static List<Element> children(final Element parent, final String... names)
    {
        final List<Element> found = new ArrayList<>();
        for (Node node = parent.getFirstChild(); null != node; node = node.getNextSibling())
        {
            if (node instanceof Element && List.of(names).contains(node.getNodeName()))
            {
                found.add((Element)node);
            }
        }
        return found;
    }

    private static String hex(final byte[] bytes, final int length)
    {
        final StringBuilder hex = new StringBuilder();
        for (int i = 0; i < length; i++)
        {
            hex.append(String.format("%02x", bytes[i]));
        }
        return hex.toString();
    }
}
