using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>A restore in two steps, so that its snapshots can be pinned between planning and writing.</summary>
public sealed class PostgresInstantRestore
{
    private readonly PostgresOptions _options;
    private readonly DatabaseRestoreRequest _request;
    private readonly PostgresChain _chain;
    private readonly PostgresRestorePlan _plan;

    private PostgresInstantRestore(
        PostgresOptions options,
        DatabaseRestoreRequest request,
        (PostgresChain, PostgresRestorePlan) planned
    ) => (_options, _request, (_chain, _plan)) = (options, request, planned);

    /// <summary>Gets the base backup, followed by the snapshots with the WAL that recovery needs.</summary>
    public IReadOnlyList<Snapshot> Snapshots
    {
        get
        {
            var withWal = _plan.Log.Select(file => file.Snapshot).ToHashSet();
            var others = _request.Chain.Select(entry => entry.Snapshot).Where(one => withWal.Contains(one.ShortId));
            return [.. others.Prepend(_plan.Snapshot.Snapshot).DistinctBy(snapshot => snapshot.Id)];
        }
    }

    public static async Task<PostgresInstantRestore> PlanAsync(
        PostgresOptions options,
        DatabaseRestoreRequest request,
        CancellationToken cancellationToken
    ) => new(options, request, await PostgresChainReader.PlanAsync(request, cancellationToken));

    /// <summary>Writes the configuration and the WAL, and defers the files of the base backup.</summary>
    /// <param name="files">Where to write.</param>
    /// <param name="source">The content of the pinned snapshots.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public Task<RestoredDatabase> WriteAsync(
        IDeferredFiles files,
        IBlobSource source,
        CancellationToken cancellationToken
    )
    {
        var restore = new PostgresRestore(_options, _request with { Deferred = files, Source = source });
        return RestoreFiles.WithWriteErrorsAsync(_request.Folder, restore.RunAsync(_chain, _plan, cancellationToken));
    }
}
