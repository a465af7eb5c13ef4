using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Syncs;

/// <summary>Finds out what SOURCE and DEST of <c>holdfast sync run</c> are, and checks both before anything is written.</summary>
internal sealed class SyncFolderPair(SyncRunRequest request, Action<string> warn) : IAsyncDisposable
{
    public SyncFolder Source { get; private set; } = new(request.Source, request.Settings, request.Ssh, warn);

    public SyncFolder Destination { get; private set; } = new(request.Destination, request.Settings, request.Ssh, warn);

    /// <summary>Gets the request. Once prepared, it names the two directories that are synced.</summary>
    public SyncRunRequest Request { get; private set; } = request;

    private bool HasSeveralSources => Request.FurtherSources.Count > 0;

    /// <summary>Returns false if the rules exclude the source itself.</summary>
    public async Task<bool> PrepareAsync(CancellationToken cancellationToken)
    {
        var takesFile = Request is { Source.NamesContents: false, Transfer: null or { Selection.Files: null } };
        var needsSlash = takesFile && Request.Transfer is not null;

        // A watch does without an answer, unless that decides what the command means.
        var found = await TryAsync(mayWait: !needsSlash, () => Source.DescribeAsync(cancellationToken));
        var isOneWay = Request.Rule != SyncRule.MultiWay;
        var isFile =
            found is { IsFile: true }
            || ((Request.CopiesSourceName || HasSeveralSources) && Request.Source.IsLocalFile());
        var destinationCheck = Check(mustExist: false, receives: true);
        if (isFile && takesFile && isOneWay)
        {
            await SelectFilesAsync(cancellationToken);
        }
        else if (found is { Exists: true, IsFile: false } && needsSlash)
        {
            if (!Request.CopiesSourceName || !isOneWay)
                throw AmbiguousSource();
            if (Request.Transfer!.Selection.Hides(SyncPath.Parse(Request.Source.Name), isDirectory: true))
                return false;
            await SelectDirectoryAsync(Request.Transfer, found, cancellationToken);
            destinationCheck = destinationCheck with { MayLackParent = Request.DryRun };
        }

        if (found is not null)
            await Source.PrepareAsync(Check(mustExist: true, receives: !isOneWay), cancellationToken);
        await TryAsync(mayWait: true, () => Destination.PrepareAsync(destinationCheck, cancellationToken));
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await Destination.DisposeAsync();
        await Source.DisposeAsync();
    }

    private FolderCheck Check(bool mustExist, bool receives) => new(mustExist, receives && !Request.DryRun);

    private async Task<EndpointDescription?> TryAsync(bool mayWait, Func<Task<EndpointDescription>> describe)
    {
        try
        {
            return await describe();
        }
        catch (HoldfastException error) when (mayWait && Request.Watch && RemoteErrors.IsTransient(error))
        {
            // The session keeps trying, and says why it waits.
            return null;
        }
    }

    private UsageException AmbiguousSource() =>
        new(
            "trailing-slash",
            $"{Source.Name} has no trailing slash. rsync would copy the directory itself, and Holdfast its contents.",
            $"Write {Source.Name}/ for its contents. For the directory itself, "
                + (Request.Rule == SyncRule.MultiWay ? $"also add /{Request.Source.Name} to DEST." : "add -a.")
        );

    // DEST holds the sources, so it takes its permissions from none of them.
    private async Task<EndpointDescription> EnsureDestinationAsync(CancellationToken cancellationToken)
    {
        var found = await Destination.DescribeAsync(cancellationToken);
        if (!found.Exists || found.IsFile)
            Check(mustExist: false, receives: true).Verify(Request.Destination, found);
        if (!found.Exists && !Request.DryRun)
            await Destination.CreateAsync(cancellationToken);
        return found;
    }

    // Syncs SOURCE/ with DEST/NAME, so that nothing beside either is scanned or deleted.
    private async Task SelectDirectoryAsync(
        TransferRules rules,
        EndpointDescription source,
        CancellationToken cancellationToken
    )
    {
        Check(mustExist: true, receives: false).Verify(Request.Source, source);
        if ((await Destination.DescribeAsync(cancellationToken)).Lineage.Contains(source.Lineage[0]))
            throw SyncErrors.Overlap(Source.Name, Destination.Name);
        var parent = await EnsureDestinationAsync(cancellationToken);
        await DisposeAsync();

        var selection = new PathSelection(rules.Selection.Rules) { Prefix = SyncPath.Parse(Request.Source.Name) };
        Request = Request with
        {
            Destination = Request.Destination.Child(Request.Source.Name),
            Transfer = rules with { Selection = selection },
            Settings = Request.Settings with { Selection = selection.Rules.Count > 0 ? selection : null },
        };
        Source = new(Request.Source, Request.Settings, Request.Ssh, warn);
        Destination = new(Request.Destination, Request.Settings, Request.Ssh, warn);

        // rsync would replace a symlink there. Following it would change a directory that nobody named.
        var target = await Destination.DescribeAsync(cancellationToken);
        if (target.Root != Path.Join(parent.Root, ByteText.ToPrintable(Request.Source.Name)))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "sync.not-a-directory",
                $"{Destination.Name} is a symlink.",
                $"Remove it. To follow it, sync {Source.Name}/ to {Destination.Name}."
            );
        }
    }

    // As in rsync, DEST is a single file's new name unless it is a directory or ends in a slash.
    private async Task SelectFilesAsync(CancellationToken cancellationToken)
    {
        var (file, target) = (Request.Source, Request.Destination);
        if (HasSeveralSources)
            await EnsureDestinationAsync(cancellationToken);
        var isDirectory =
            HasSeveralSources
            || target.NamesContents
            || await Destination.DescribeAsync(cancellationToken) is { Exists: true, IsFile: false };
        var names = Request.FileNames.DefaultIfEmpty(file.Name).Select(SyncPath.Parse).ToList();
        var newName = isDirectory ? names[0] : SyncPath.Parse(target.Name);
        var included = names.Where(name => Request.Transfer?.Selection.Hides(name, isDirectory: false) != true);
        var selection = Only(included.Select(name => isDirectory ? name : newName));
        await DisposeAsync();

        Request = Request with
        {
            Source = file.Parent,
            Destination = isDirectory ? target : target.Parent,
            Rule = Request.Rule == SyncRule.Mirror ? SyncRule.Copy : Request.Rule,
            Transfer = (Request.Transfer ?? new(selection)) with { Selection = selection },
        };
        var settings = Request.Settings with { Selection = Only(names), PrefersCache = true };
        Source = new(Request.Source, settings, Request.Ssh, warn)
        {
            Name = SyncFolder.NameOf(Request.Source).TrimEnd('/') + "/",
            Wrap = directory => new FileSource(directory, names, newName),
        };
        settings = Request.Settings with { Selection = selection, Excludes = [], ExcludesIgnoringCase = [] };
        Destination = new(Request.Destination, settings, Request.Ssh, warn);

        var (from, to) = (
            await Source.DescribeAsync(cancellationToken),
            await Destination.DescribeAsync(cancellationToken)
        );
        if (to.Exists && names[0] == newName && from.Lineage[0] == to.Lineage[0])
            throw SyncErrors.Overlap(SyncFolder.NameOf(file), SyncFolder.NameOf(target));
        if (!isDirectory)
            Check(mustExist: true, receives: true).Verify(Request.Destination, to);

        static PathSelection Only(IEnumerable<SyncPath> names) =>
            new([], new([.. names.Select(name => name.ToText())], isRecursive: false));
    }
}
