// SPDX-License-Identifier: Apache-2.0
import java.nio.file.*;
import java.util.*;
import javax.tools.*;
import org.agrona.concurrent.UnsafeBuffer;
import uk.co.real_logic.sbe.SbeTool;
import uk.co.real_logic.sbe.ir.*;
import uk.co.real_logic.sbe.xml.IrGenerator;

/**
 * Generates and compiles sbe-tool's code for a batch of schemas. With it, reads our messages and writes random ones.
 * Arguments: a folder on the class path, then schema files. For schema N it reads sN/ours.txt and writes sN/java.txt,
 * or sN/refused.txt if sbe-tool or javac fails.
 */
public class Exchange
{
    private static final int MESSAGES_PER_TEMPLATE = 6;
    private static final int CAPACITY = 1 << 20;

    public static void main(final String[] args) throws Exception
    {
        final Path root = Path.of(args[0]);
        final Map<Path, Ir> schemas = new LinkedHashMap<>();
        for (int i = 1; i < args.length; i++)
        {
            final String name = "s" + (i - 1);
            try
            {
                final Ir ir = new IrGenerator().generate(SbeTool.parseSchema(args[i]), name);
                SbeTool.generate(ir, args[0], "Java");
                schemas.put(root.resolve(name), ir);
            }
            catch (final Exception ex)
            {
                Files.writeString(root.resolve(name).resolve("refused.txt"), "sbe-tool: " + ex);
            }
        }
        compile(schemas.keySet());
        for (final var schema : schemas.entrySet())
        {
            try
            {
                Files.write(schema.getKey().resolve("java.txt"), exchange(schema.getKey(), schema.getValue()));
            }
            catch (final Exception ex)
            {
                Files.writeString(schema.getKey().resolve("refused.txt"), "exchange: " + ex + " " + ex.getCause());
            }
        }
    }

    /** Removes the folders whose code does not compile. */
    private static void compile(final Set<Path> folders) throws Exception
    {
        final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        final StandardJavaFileManager files = javac.getStandardFileManager(null, null, null);
        final var problems = new DiagnosticCollector<JavaFileObject>();
        final var sources = files.getJavaFileObjectsFromFiles(folders.stream()
            .flatMap((folder) -> Arrays.stream(folder.toFile().listFiles((f) -> f.getName().endsWith(".java")))).toList());
        if (folders.isEmpty() || javac.getTask(null, files, problems, List.of("-proc:none", "-g:none"), null, sources).call())
        {
            return;
        }
        for (final var problem : problems.getDiagnostics())
        {
            if (Diagnostic.Kind.ERROR == problem.getKind())
            {
                final Path folder = Path.of(problem.getSource().toUri()).getParent();
                Files.writeString(folder.resolve("refused.txt"), "javac: " + problem);
                folders.remove(folder);
            }
        }
        compile(folders);
    }

    /** Lines of `writer templateId hex values`. */
    private static List<String> exchange(final Path folder, final Ir ir) throws Exception
    {
        final Random random = new Random(ir.id());
        final Codecs codecs = new Codecs(ir, random);
        final List<String> written = new ArrayList<>(Files.readAllLines(folder.resolve("ours.txt")));
        for (final List<Token> message : ir.messages())
        {
            final int oldest = message.get(0).version();
            for (int i = 0; i < MESSAGES_PER_TEMPLATE; i++)
            {
                final int version = i % 3 > 0 ? ir.version() : random.nextInt(oldest, ir.version() + 1);
                final byte[] bytes = new byte[CAPACITY];
                final int length = codecs.write(message, new UnsafeBuffer(bytes), version);
                final String writer = version == ir.version() ? "java " : "older ";
                written.add(writer + message.get(0).id() + " " + HexFormat.of().formatHex(bytes, 0, length));
            }
        }
        final List<String> lines = new ArrayList<>();
        for (final String line : written)
        {
            final String[] words = line.split(" ");
            final UnsafeBuffer buffer = new UnsafeBuffer(HexFormat.of().parseHex(words[2]));
            lines.add(line + " " + codecs.read(ir.getMessage(Long.parseLong(words[1])), buffer));
        }
        return lines;
    }
}
