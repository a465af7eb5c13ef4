using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Sources;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Vaults;

/// <summary>The options that name files with lists of what is to be backed up, as restic has them.</summary>
internal sealed class SourceListOptions
{
    private const string StandardInput = "-";

    private readonly Option<string[]> _patterns = Arguments.Repeated("--files-from", "Read paths or patterns from a file, one per line; - is standard input.", "FILE");
    private readonly Option<string[]> _verbatim = Arguments.Repeated("--files-from-verbatim", "Read literal paths from a file, one per line.", "FILE");
    private readonly Option<string[]> _raw = Arguments.Repeated("--files-from-raw", "Read zero-terminated paths from a file (find -print0).", "FILE");

    public IReadOnlyList<Option> All => [_patterns, _verbatim, _raw];

    public bool AreIn(Invocation run) => All.Any(run.Has);

    /// <summary>What the lists name, and after it what the command line does.</summary>
    /// <exception cref="HoldfastException"><c>usage.stdin-twice</c>, <c>source-list.*</c>.</exception>
    public IReadOnlyList<string> Read(Invocation run, IReadOnlyList<string> named, Action<string> onWarning)
    {
        if (!AreIn(run)) return named;
        if (((string[])[.. run.Get(_patterns), .. run.Get(_verbatim), .. run.Get(_raw)]).Count(file => file == StandardInput) > 1)
        {
            throw new UsageException("stdin-twice", "Only one list can come from standard input (-).", "Put the other lists into files.");
        }

        List<string> paths = [];
        foreach (var file in run.Get(_patterns)) paths.AddRange(SourceList.Expand(Content(run, file), file, pattern => onWarning($"No files match '{ByteText.ToPrintable(pattern)}' in '{file}'.")));
        foreach (var file in run.Get(_verbatim)) paths.AddRange(SourceList.Verbatim(Content(run, file), file));
        foreach (var file in run.Get(_raw)) paths.AddRange(SourceList.Raw(Content(run, file), file));
        paths.AddRange(named);
        return paths.Count > 0 ? paths : throw new HoldfastException(ErrorKind.Invalid, "backup.no-sources", "The file lists match no files.", "Check their contents.");
    }

    private static byte[] Content(Invocation run, string file)
    {
        try
        {
            if (file != StandardInput) return BytePaths.ReadAllBytes(file);
            using var input = run.Surroundings.OpenInput();
            using var content = new MemoryStream();
            input.CopyTo(content);
            return content.ToArray();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "source-list.file", $"Cannot read file list '{file}': {refused.Message}", "Use a readable file, or - for standard input.", refused);
        }
    }
}
