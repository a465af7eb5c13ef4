using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;

namespace Holdfast.Workers.Syncs;

/// <summary>Runs a command with several sources as one sync after another.</summary>
internal static class SyncSources
{
    /// <summary>As in rsync, a source that fails does not stop the others. The first error is thrown last.</summary>
    public static async Task RunAsync(SyncRunRequest request, Func<SyncRunRequest, Task> sync, Action<string> warn)
    {
        if (request.FurtherSources.Count == 0)
        {
            await sync(request);
            return;
        }

        HoldfastException? first = null;
        foreach (var part in Split(request))
        {
            try
            {
                await sync(part);
            }
            catch (HoldfastException error)
            {
                warn($"{SyncFolder.NameOf(part.Source)}: {error.Message} [{error.Code}]");
                first ??= error;
            }
        }

        if (first is not null)
            throw first;
    }

    private static List<SyncRunRequest> Split(SyncRunRequest request)
    {
        List<SyncLocation> sources = [.. request.FurtherSources.Prepend(request.Source).Distinct()];
        var merges =
            sources.Exists(source => source.NamesContents)
            || sources.DistinctBy(source => source.Name).Count() < sources.Count;
        Validate(request, merges);

        var claims = merges ? new SourceClaims() : null;
        List<SyncRunRequest> parts = [];
        List<string>? files = null;
        foreach (var source in sources)
        {
            // The files that a wildcard names in one directory share a sync.
            if (parts.Count > 0 && parts[^1].Source.Parent != source.Parent)
                files = null;
            if (!source.IsLocalFile())
                Add(source, []);
            else if (files is null)
                Add(source, files = [source.Name]);
            else
                files.Add(source.Name);
        }

        return parts;

        void Add(SyncLocation source, List<string> names)
        {
            var transfer = (request.Transfer ?? new(new([]))) with { Claims = claims?.ForNextSource() };
            parts.Add(request with { Source = source, FileNames = names, Transfer = transfer });
        }
    }

    private static void Validate(SyncRunRequest request, bool merges)
    {
        if (request is { Watch: true } or { Rule: SyncRule.MultiWay } or { Transfer.Selection.Files: not null })
        {
            throw new UsageException(
                "conflicting-options",
                "--watch, --two-way and --files-from take only one source.",
                "Run 'holdfast sync run' once for each source."
            );
        }

        // The brake could not tell which source a deleted file came from, and so whether that one is unmounted.
        if (merges && request.Rule == SyncRule.Mirror)
        {
            throw new UsageException(
                "conflicting-options",
                "--delete cannot be used with several sources that merge into one directory.",
                "Remove --delete, or give each its own directory: holdfast sync run -a --delete SOURCE/ DEST/NAME"
            );
        }
    }
}
