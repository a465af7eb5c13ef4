using Holdfast.Cli.CommandLine;
using Holdfast.Cluster;
using Holdfast.Configuration;

namespace Holdfast.Cli.Declarations;

/// <summary>A declaration as text, from a file or from standard input.</summary>
/// <param name="Name">What messages call it.</param>
/// <param name="Text">The YAML.</param>
internal sealed record DeclarationFile(string Name, string Text)
{
    /// <exception cref="HoldfastException">Code <c>file.*</c>.</exception>
    public static async Task<DeclarationFile> ReadAsync(Invocation run, string path, CancellationToken cancellationToken)
    {
        try
        {
            var name = path == "-" ? "standard input" : path;
            if (path != "-" && Directory.Exists(path)) throw new HoldfastException(ErrorKind.Invalid, "file.is-folder", $"'{path}' is a directory.", "Give the path of a file.");
            await using var input = path == "-" ? run.Surroundings.OpenInput() : File.OpenRead(path);
            // Pipes and devices have no length, so the limit applies to what is read. Ctrl-C does not interrupt such a read.
            var bytes = GC.AllocateUninitializedArray<byte>(ConfigurationText.MaxBytes + 1);
            var length = await input.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken).AsTask().WaitAsync(cancellationToken);
            if (length > ConfigurationText.MaxBytes) throw new HoldfastException(ErrorKind.Invalid, "file.too-large", $"'{name}' is larger than {ConfigurationText.MaxBytes >> 20} MiB.", "Check that it is a configuration file.");
            using var reader = new StreamReader(new MemoryStream(bytes, 0, length), ConfigurationText.Encoding);
            return new DeclarationFile(name, await reader.ReadToEndAsync(cancellationToken));
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new HoldfastException(ErrorKind.NotFound, "file.not-found", $"There is no file '{path}'.");
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new HoldfastException(ErrorKind.Forbidden, "file.forbidden", $"Cannot read '{path}': permission denied.", null, refused);
        }
    }
}
