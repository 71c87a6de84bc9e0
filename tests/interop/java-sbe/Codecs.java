// SPDX-License-Identifier: Apache-2.0
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.*;
import org.agrona.concurrent.UnsafeBuffer;
import uk.co.real_logic.sbe.PrimitiveType;
import uk.co.real_logic.sbe.generation.java.JavaUtil;
import uk.co.real_logic.sbe.ir.*;

/** Calls the generated encoders and decoders of one schema by reflection. It knows no offsets itself. */
record Codecs(Ir ir, Random random)
{
    private static final Map<Class<?>, Method[]> METHODS = new HashMap<>();

    /** Writes random values as a sender of this version, and returns the length. */
    int write(final List<Token> message, final UnsafeBuffer buffer, final int version) throws Exception
    {
        final Object header = create(ir.headerStructure().tokens(), "Encoder");
        final Object encoder = call(create(message, "Encoder"), "wrapAndApplyHeader", buffer, 0, header);
        if (version != ir.version())
        {
            call(header, "version", version);
        }
        writeMembers(children(message), encoder, version);
        return (int)call(encoder, "limit");
    }

    /** The values as JSON; see JavaValue in compare.ts. */
    String read(final List<Token> message, final UnsafeBuffer buffer) throws Exception
    {
        final Object header = create(ir.headerStructure().tokens(), "Decoder");
        final Object decoder = call(create(message, "Decoder"), "wrapAndApplyHeader", buffer, 0, header);
        return readMembers(children(message), decoder, ((Number)call(header, "version")).intValue()).replace('\'', '"');
    }

    private void writeMembers(final List<List<Token>> members, final Object encoder, final int version) throws Exception
    {
        for (final List<Token> member : members)
        {
            final Token token = member.get(0);
            final String name = JavaUtil.formatPropertyName(token.name());
            if (token.version() > version)
            {
                continue;
            }
            if (Signal.BEGIN_GROUP == token.signal())
            {
                final Encoding counts = find(member, "numInGroup");
                final long count = Math.min(
                    counts.applicableMinValue().longValue() + random.nextInt(3), counts.applicableMaxValue().longValue());
                final Object group = call(encoder, name + "Count", count);
                for (int i = 0; i < count; i++)
                {
                    writeMembers(children(member).stream().skip(1).toList(), call(group, "next"), version);
                }
            }
            else if (Signal.BEGIN_VAR_DATA == token.signal())
            {
                final byte[] bytes = text((int)Math.min(9, find(member, "length").applicableMaxValue().longValue()));
                call(encoder, "put" + JavaUtil.formatClassName(token.name()), bytes, 0, bytes.length);
            }
            else
            {
                writeField(member, encoder, false, version);
            }
        }
    }

    private void writeField(final List<Token> field, final Object encoder, final boolean isLeftOut, final int version)
        throws Exception
    {
        final List<Token> type = typeOf(field);
        final Token token = type.get(0);
        final String name = JavaUtil.formatPropertyName(field.get(0).name());
        final boolean isNull = isLeftOut || (field.get(0).isOptionalEncoding() && random.nextBoolean());
        switch (token.signal())
        {
            case BEGIN_COMPOSITE ->
            {
                for (final List<Token> member : children(type))
                {
                    writeField(member, call(encoder, name), isNull, version);
                }
            }
            case BEGIN_ENUM ->
            {
                final Object[] values = load(type, "").getEnumConstants();
                // An older sender does not know the values of later versions.
                final int[] known = java.util.stream.IntStream.range(0, values.length - 1)
                    .filter((i) -> type.get(i + 1).version() <= version).toArray();
                call(encoder, name, values[isNull ? values.length - 1 : known[random.nextInt(known.length)]]);
            }
            case BEGIN_SET ->
            {
                for (final Token choice : type.subList(1, type.size() - 1))
                {
                    call(call(encoder, name), JavaUtil.formatPropertyName(choice.name()), !isNull && random.nextBoolean());
                }
            }
            default ->
            {
                if (1 == token.arrayLength())
                {
                    call(encoder, name, isNull ? call(encoder, name + "NullValue") : number(token, encoder, name));
                    return;
                }
                final boolean isText = null != token.encoding().characterEncoding();
                final byte[] text = Arrays.copyOf(text(isNull ? 0 : token.arrayLength()), token.arrayLength());
                for (int i = 0; i < text.length; i++)
                {
                    final Object element = isNull ? call(encoder, name + "NullValue") : number(token, encoder, name);
                    call(encoder, name, i, isText ? (Object)text[i] : element);
                }
            }
        }
    }

    private byte[] text(final int maxLength)
    {
        return new String(random.ints(maxLength, ' ', '~').toArray(), 0, random.nextInt(maxLength + 1)).getBytes();
    }

    /** One of the ends of the range, or a value between them. */
    private Object number(final Token token, final Object encoder, final String name) throws Exception
    {
        final Object min = call(encoder, name + "MinValue");
        final Object max = call(encoder, name + "MaxValue");
        if (0 == random.nextInt(3))
        {
            return random.nextBoolean() ? min : max;
        }
        if (min instanceof Float || min instanceof Double)
        {
            return Math.max(((Number)min).doubleValue(), Math.min(((Number)max).doubleValue(), random.nextGaussian()));
        }
        final BigInteger least = new BigInteger(digits(token, min));
        final BigInteger count = new BigInteger(digits(token, max)).subtract(least).add(BigInteger.ONE);
        return new BigInteger(80, random).mod(count).add(least);
    }

    private String readMembers(final List<List<Token>> members, final Object decoder, final int version) throws Exception
    {
        final StringJoiner values = new StringJoiner(",", "{'members':[", "]}");
        for (final List<Token> member : members)
        {
            final Token token = member.get(0);
            final String name = JavaUtil.formatPropertyName(token.name());
            if (token.version() > version)
            {
                values.add("{'isAbsent':true}");
            }
            else if (Signal.BEGIN_GROUP == token.signal())
            {
                final StringJoiner elements = new StringJoiner(",", "{'members':[", "]}");
                for (final Object element : (Iterable<?>)call(decoder, name))
                {
                    elements.add(readMembers(children(member).stream().skip(1).toList(), element, version));
                }
                values.add(elements.toString());
            }
            else if (Signal.BEGIN_VAR_DATA == token.signal())
            {
                final byte[] bytes = new byte[(int)call(decoder, name + "Length")];
                call(decoder, JavaUtil.formatGetterName(token.name()), bytes, 0, bytes.length);
                values.add("{'hex':'" + HexFormat.of().formatHex(bytes) + "'" + charset(find(member, "varData")));
            }
            else
            {
                values.add(readField(typeOf(member), decoder, name, token.isOptionalEncoding()));
            }
        }
        return values.toString();
    }

    private String readField(final List<Token> type, final Object decoder, final String name, final boolean isOptional)
        throws Exception
    {
        final Token token = type.get(0);
        if (Signal.ENCODING == token.signal() && 1 != token.arrayLength())
        {
            final StringJoiner elements = new StringJoiner(",", "{'members':[", "]" + charset(token.encoding()));
            for (int i = 0; i < token.arrayLength(); i++)
            {
                final Object element = call(decoder, name, i);
                elements.add(single(token, element, element.equals(call(decoder, name + "NullValue")), false));
            }
            return elements.toString();
        }
        final Object value = call(decoder, name);
        return switch (token.signal())
        {
            case BEGIN_COMPOSITE -> readMembers(children(type), value, Integer.MAX_VALUE);
            case BEGIN_ENUM -> single(token, call(value, "value"), "NULL_VAL".equals(value.toString()), isOptional);
            case BEGIN_SET -> single(token, call(value, "getRaw"), (boolean)call(value, "isEmpty"), false);
            default -> single(token, value, value.equals(call(decoder, name + "NullValue")), isOptional);
        };
    }

    private static String charset(final Encoding encoding)
    {
        return ",'isUtf8':" + "UTF-8".equalsIgnoreCase(encoding.characterEncoding()) + "}";
    }

    private static String single(final Token token, final Object value, final boolean isNull, final boolean isOptional)
    {
        return "{'digits':'" + digits(token, value) + "','isNull':" + isNull + ",'isOptional':" + isOptional + "}";
    }

    private static String digits(final Token token, final Object value)
    {
        final PrimitiveType type = token.encoding().primitiveType();
        if (PrimitiveType.CHAR == type || PrimitiveType.isUnsigned(type))
        {
            return Long.toUnsignedString(((Number)value).longValue() & (-1L >>> (64 - 8 * type.size())));
        }
        return value instanceof Float single ? Double.toString(single) : value.toString();
    }

    /** The tokens of each direct member that is not constant. */
    private static List<List<Token>> children(final List<Token> tokens)
    {
        final List<List<Token>> children = new ArrayList<>();
        for (int i = 1; i < tokens.size() - 1; i += tokens.get(i).componentTokenCount())
        {
            if (!tokens.get(i).isConstantEncoding())
            {
                children.add(tokens.subList(i, i + tokens.get(i).componentTokenCount()));
            }
        }
        return children;
    }

    private static List<Token> typeOf(final List<Token> field)
    {
        return Signal.BEGIN_FIELD == field.get(0).signal() ? field.subList(1, field.size() - 1) : field;
    }

    private static Encoding find(final List<Token> tokens, final String name)
    {
        return tokens.stream().skip(2).filter((token) -> name.equals(token.name())).findFirst().orElseThrow().encoding();
    }

    private Class<?> load(final List<Token> type, final String suffix) throws Exception
    {
        return Class.forName(ir.applicableNamespace() + "." + JavaUtil.formatClassName(type.get(0).applicableTypeName()) + suffix);
    }

    private Object create(final List<Token> type, final String suffix) throws Exception
    {
        return load(type, suffix).getConstructor().newInstance();
    }

    private static Object call(final Object target, final String name, final Object... args) throws Exception
    {
        for (final Method method : METHODS.computeIfAbsent(target.getClass(), Class::getMethods))
        {
            if (method.getName().equals(name) && method.getParameterCount() == args.length)
            {
                final Object[] converted = new Object[args.length];
                Arrays.setAll(converted, (i) -> convert(args[i], method.getParameterTypes()[i]));
                if (!Arrays.asList(converted).contains(null))
                {
                    return method.invoke(target, converted);
                }
            }
        }
        throw new NoSuchMethodException(target.getClass() + "." + name + Arrays.toString(args));
    }

    /** Null if the value is not of this type. */
    private static Object convert(final Object value, final Class<?> type)
    {
        if (!(value instanceof Number number))
        {
            return type.isInstance(value) || boolean.class == type ? value : null;
        }
        return switch (type.getName())
        {
            case "byte" -> number.byteValue();
            case "short" -> number.shortValue();
            case "int" -> number.intValue();
            case "long" -> number.longValue();
            case "float" -> number.floatValue();
            case "double" -> number.doubleValue();
            default -> null;
        };
    }
}
