using System.CommandLine;
using System.Text;
using Holdfast.Cli.CommandLine;
using Holdfast.Configuration;
using Holdfast.Contracts.Settings;
using Holdfast.Management.Declarations;

namespace Holdfast.Cli.Declarations;

/// <summary>Reads the files and directories that <c>-f</c> names.</summary>
internal static class ConfigurationInput
{
    private const int MaxFiles = 1000;

    public static Option<string[]> Option(bool isRequired = true) =>
        new("--file", "-f")
        {
            Description =
                "A YAML file, or a directory for the *.yaml and *.yml files in and below it; "
                + "'-' reads standard input. Can be repeated.",
            HelpName = "FILE",
            Required = isRequired,
            Arity = ArgumentArity.OneOrMore,
        };

    /// <exception cref="HoldfastException">Code <c>file.*</c>.</exception>
    public static async Task<ConfigurationFiles> ReadAsync(
        Invocation run,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        List<ConfigurationFile> files = [];
        var bytes = 0;
        foreach (var path in paths.SelectMany(Expand).DistinctBy(one => one is "-" or "" ? one : Path.GetFullPath(one)))
        {
            var file = await DeclarationFile.ReadAsync(run, path, cancellationToken);
            files.Add(new(file.Name, file.Text));
            bytes += Encoding.UTF8.GetByteCount(file.Text);
            if (files.Count > MaxFiles || (files.Count > 1 && bytes > ConfigurationText.MaxBytes))
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "file.too-large",
                    $"The files exceed the limit of {MaxFiles} files and {ConfigurationText.MaxBytes >> 20} MiB.",
                    "Check the directory, or apply them in parts."
                );
        }

        return new(files);
    }

    private static List<string> Expand(string path)
    {
        if (path == "-" || !Directory.Exists(path))
            return [path];
        List<string> files = [];
        Collect(path, files, depth: 0);
        return files.Count > 0
            ? files
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "file.is-folder",
                $"'{path}' is a directory without *.yaml or *.yml files.",
                "Give the path of a file."
            );
    }

    // An unreadable directory is an error, because a prune would take its files for deleted.
    private static void Collect(string directory, List<string> files, int depth)
    {
        const int MaxDepth = 20;
        try
        {
            if (depth > MaxDepth)
                throw new IOException($"it is over {MaxDepth} levels deep; check for a symlink loop");
            foreach (var entry in Directory.GetFileSystemEntries(directory).Order(StringComparer.Ordinal))
            {
                if (Path.GetFileName(entry).StartsWith('.'))
                    continue;
                if (Directory.Exists(entry))
                    Collect(entry, files, depth + 1);
                else if (Path.GetExtension(entry).ToLowerInvariant() is ".yaml" or ".yml")
                    files.Add(entry);
            }
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            var kind = error is IOException ? ErrorKind.Invalid : ErrorKind.Forbidden;
            throw new HoldfastException(
                kind,
                "file.forbidden",
                $"Cannot read '{directory}': {error.Message}",
                null,
                error
            );
        }
    }
}
