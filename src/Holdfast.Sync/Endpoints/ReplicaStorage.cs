using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Opens and owns a replica's root, state directory and index. A dry run gets a temporary copy of the index.
/// </summary>
internal sealed class ReplicaStorage : IDisposable
{
    private const string MembershipKey = "membership";

    private readonly DirectoryInfo? _scratch;

    public ReplicaStorage(EndpointOptions options, OpenRequest request)
    {
        try
        {
            RootDescriber.CheckAncestors(options, request.SyncId);
            if (request.DryRun)
            {
                _scratch = Directory.CreateTempSubdirectory("holdfast-sync-");
                Root = request.CreateRoot
                    ? TreeRoot.TryOpen(options)
                        ?? TreeRoot.Open(new() { Root = Path.Join(_scratch.FullName, "empty") }, create: true)
                    : TreeRoot.Open(options);
                State = new(
                    Descriptor.OpenToRead(LinuxPath.Of(_scratch.FullName), directory: true),
                    Root,
                    isInTree: false
                );
                Index = OpenCopy(options, request.SyncId);
            }
            else
            {
                Root = TreeRoot.Open(options, request.CreateRoot, request.RootMetadata);
                State = StateDirectory.Acquire(Root, request, options);
                Epoch = State.ReadEpoch();
                if (request.Epoch < Epoch)
                    throw SyncErrors.StaleEpoch(Root.Name, request.Epoch, Epoch);
                Index = OpenIndex(options);
                if (options.ExpiresState)
                    ExpireState(options);
            }

            if (options.Membership is { } membership)
                Join(membership);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public TreeRoot Root { get; }

    public StateDirectory State { get; }

    public FileIndex Index { get; }

    /// <summary>Gets why the stored index is not used.</summary>
    public SyncProblem? Warning { get; private set; }

    /// <summary>Gets the epoch that was stored before this open.</summary>
    public long Epoch { get; private set; }

    /// <summary>Makes the next open set the index aside.</summary>
    public void MarkDamaged()
    {
        try
        {
            DamageMarker.Open(LibC.WriteOnly | LibC.Create, OwnDirectory.FileMode).Dispose();
        }
        catch (LinuxError)
        {
            // The next open meets the damage again.
        }
    }

    public void Dispose()
    {
        Index?.Dispose();
        State?.Dispose();
        Root?.Dispose();
        _scratch?.Delete(recursive: true);
    }

    private Location DamageMarker => new(State.Directory, "damaged");

    // Files that were deleted while the directory was outside the sync must not count as deletions.
    private void Join(EndpointMembership membership)
    {
        var stored = Index.GetValue(MembershipKey);
        if (stored.AsSpan().SequenceEqual(membership.Encode()))
            return;
        if (!membership.Continues(stored))
        {
            if (Index.State.Sequence > 0)
                Warning = SyncProblems.HistoryRetired;
            Index.Reset();
        }

        Index.SetValue(MembershipKey, membership.Encode());
        Index.Commit(durable: true);
    }

    private void ExpireState(EndpointOptions options)
    {
        using var states = new Location(State.Directory, ".."u8).OpenDirectory();
        var expiry = new StateExpiry(states, Root, options);
        expiry.RecordUse(State, Index);
        expiry.RemoveUnused(State);
    }

    private FileIndex OpenIndex(EndpointOptions options)
    {
        try
        {
            if (DamageMarker.TryStat() is not null)
                throw IndexException.Damage("an earlier run could not read it");
            var index = new FileIndex(State.Directory, Root.Name, State.Home);
            if (index.WasCopied)
                options.OnWarning?.Invoke(SyncProblems.IndexRebuilt(Root.Name, "was copied from another directory"));
            return index;
        }
        catch (IndexException error) when (error.IsDamage)
        {
            State.SetIndexAside();
            DamageMarker.Unlink();
            var cause = $"is damaged ({error.Message}) and was renamed to {FileIndex.FileName}.damaged";
            options.OnWarning?.Invoke(SyncProblems.IndexRebuilt(Root.Name, cause));
            return new(State.Directory, Root.Name, State.Home);
        }
    }

    private FileIndex OpenCopy(EndpointOptions options, string syncId)
    {
        FileIndex? index = null;
        try
        {
            using var original = StateDirectory.TryPeek(Root, syncId, options);
            if (original is not null)
            {
                Epoch = original.ReadEpoch();
                Copy(original, FileIndex.FileName);
                Copy(original, FileIndex.LogName);
            }

            index = new(State.Directory, Root.Name, original?.Home ?? 0);
            index.CheckIntegrity();
            if (index.WasCopied)
                Warning = SyncProblems.IndexIgnored("was copied from another directory");
            return index;
        }
        catch (Exception error) when (error is LinuxError or IndexException { IsDamage: true })
        {
            Warning = SyncProblems.IndexIgnored(
                error is LinuxError
                    ? $"cannot be read ({error.Message})"
                    : $"is damaged, or a running sync changed it while it was read ({error.Message})"
            );
            index?.Dispose();
            State.SetIndexAside();
            return new(State.Directory, Root.Name, 0);
        }
    }

    private void Copy(StateDirectory original, string name)
    {
        using var from = OwnDirectory.TryOpen(original.Directory, name, LibC.NonBlocking);
        if (from is null)
            return;
        using var to = new Location(State.Directory, name).Open(LibC.WriteOnly | LibC.Create, OwnDirectory.FileMode);
        FileExtents.Copy(from, to, DiskStat.Of(from).Identity.Size, _ => { });
    }
}
