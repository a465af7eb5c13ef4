using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that can replace an output file.</summary>
internal static class FilePreviews
{
    public static string Write(string path, string content)
    {
        if (path.Length == 0 || Directory.Exists(path) || new FileInfo(path) is not { Directory.Exists: true } file)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "file.not-written",
                $"'{path}' cannot be written.",
                "Name a file in an existing directory."
            );
        return file.Exists
            ? $"Would overwrite {path} ({SizeText.Format(file.Length)}) with {content}."
            : $"Would write {content} to {path}.";
    }
}
