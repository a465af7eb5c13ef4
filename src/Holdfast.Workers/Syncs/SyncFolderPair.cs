using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;

namespace Holdfast.Workers.Syncs;

/// <summary>Finds out what SOURCE and DEST of <c>holdfast sync run</c> are, and checks both before anything is written.</summary>
internal sealed class SyncFolderPair(SyncRunRequest request, Action<string> warn) : IAsyncDisposable
{
    public SyncFolder Source { get; private set; } = new(request.Source, request.Settings, request.Ssh, warn);

    public SyncFolder Destination { get; private set; } = new(request.Destination, request.Settings, request.Ssh, warn);

    /// <summary>Gets the request. For a single file, it names the two directories.</summary>
    public SyncRunRequest Request { get; private set; } = request;

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var takesFile = Request is { Source.NamesContents: false, Transfer: null or { Selection.Files: null } };
        var needsSlash = takesFile && Request.Transfer is not null;

        // A watch does without an answer, unless that decides what the command means.
        var found = await TryAsync(mayWait: !needsSlash, () => Source.DescribeAsync(cancellationToken));
        if (found is { IsFile: true } && takesFile && Request.Rule != SyncRule.MultiWay)
            await SelectFileAsync(cancellationToken);
        else if (found is { Exists: true, IsFile: false } && needsSlash)
            throw AmbiguousSource();

        var sourceCheck = Check(mustExist: true, receives: Request.Rule == SyncRule.MultiWay);
        if (found is not null)
            await Source.PrepareAsync(sourceCheck, cancellationToken);
        await TryAsync(mayWait: true, () =>
            Destination.PrepareAsync(Check(mustExist: false, receives: true), cancellationToken)
        );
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
            $"Write {Source.Name}/ for its contents. For the directory itself, also add /{Request.Source.Name} to DEST."
        );

    // As in rsync, DEST is the file's new name unless it is a directory or ends in a slash.
    private async Task SelectFileAsync(CancellationToken cancellationToken)
    {
        var (file, target) = (Request.Source, Request.Destination);
        var isDirectory =
            target.NamesContents
            || await Destination.DescribeAsync(cancellationToken) is { Exists: true, IsFile: false };
        var (name, newName) = (SyncPath.Parse(file.Name), SyncPath.Parse(isDirectory ? file.Name : target.Name));
        var isHidden = Request.Transfer?.Selection.Hides(name, isDirectory: false) == true;
        var selection = Only(isHidden ? [] : [newName.ToText()]);
        await DisposeAsync();

        Request = Request with
        {
            Source = file.Parent,
            Destination = isDirectory ? target : target.Parent,
            Rule = Request.Rule == SyncRule.Mirror ? SyncRule.Copy : Request.Rule,
            Transfer = new(selection) { Access = Request.Transfer?.Access ?? new() },
        };
        var settings = Request.Settings with { Selection = Only([file.Name]), PrefersCache = true };
        Source = new(Request.Source, settings, Request.Ssh, warn)
        {
            Name = SyncFolder.NameOf(Request.Source).TrimEnd('/') + "/",
            Wrap = directory => new SingleFileSource(directory, name, newName),
        };
        settings = Request.Settings with { Selection = selection, Excludes = [], ExcludesIgnoringCase = [] };
        Destination = new(Request.Destination, settings, Request.Ssh, warn);

        var (from, to) = (
            await Source.DescribeAsync(cancellationToken),
            await Destination.DescribeAsync(cancellationToken)
        );
        if (to.Exists && name == newName && from.Lineage[0] == to.Lineage[0])
            throw SyncErrors.Overlap(SyncFolder.NameOf(file), SyncFolder.NameOf(target));
        if (!isDirectory)
            Check(mustExist: true, receives: true).Verify(Request.Destination, to);

        static PathSelection Only(string[] names) => new([], new(names, isRecursive: false));
    }
}
