using Holdfast.Blocks.Hydration;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Databases;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>The content of an instant restore of a PostgreSQL database.</summary>
internal sealed class InstantDatabaseBuilder(
    PostgresOptions options,
    Func<VaultRepository, CancellationToken, Task<(DatabaseRestoreRequest, IReadOnlyList<string>)>> readRequest,
    Action<IEnumerable<string>> warn
)
{
    private Planned? _planned;

    /// <summary>Gets what this process has restored; null on a resume.</summary>
    public DatabaseRestoreInfo? Written { get; private set; }

    public async Task<(DatabaseRestoreRequest Request, IReadOnlyList<string> Unreadable)> ReadRequestAsync(
        VaultRepository vault,
        CancellationToken cancellationToken
    )
    {
        var (request, unreadable) = await readRequest(vault, cancellationToken);
        return request.Chain[0].Facts.Engine == PostgresEngine.EngineName
            ? (request, unreadable)
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "database.instant-unsupported",
                $"'{options.Name}' is a {request.Chain[0].Facts.Engine} database, "
                    + "and --instant supports only PostgreSQL.",
                "Restore it without --instant."
            );
    }

    private async Task<Planned> PlanAsync(VaultRepository vault, Snapshot? pinned, CancellationToken cancellationToken)
    {
        var (request, unreadable) = await ReadRequestAsync(vault, cancellationToken);
        request = request with { Base = pinned?.Id ?? request.Base };
        return new(await PostgresInstantRestore.PlanAsync(options, request, cancellationToken), request, unreadable);
    }

    public async Task<IReadOnlyList<Snapshot>> ChooseAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        _planned = await PlanAsync(vault, pinned: null, cancellationToken);
        return _planned.Restore.Snapshots;
    }

    public async Task BuildAsync(RecoverySession session, Skeleton skeleton, CancellationToken cancellationToken)
    {
        // There is no plan if an earlier attempt was killed before its first mount. Its base is still the pinned one.
        var plan = _planned ?? await PlanAsync(session.Source.Vault, session.Snapshots[0], cancellationToken);
        var restored = await plan.Restore.WriteAsync(new SkeletonFiles(skeleton), session.Source, cancellationToken);
        warn(restored.Warnings);
        skeleton.RecordDatabase(options.Name, restored.StartCommand);
        Written = DatabaseTexts.Info(options.Name, plan.Request, restored, plan.Unreadable);
        _planned = null; // The chain can be large, and this process runs for long.
    }

    private sealed record Planned(
        PostgresInstantRestore Restore,
        DatabaseRestoreRequest Request,
        IReadOnlyList<string> Unreadable
    );

    private sealed class SkeletonFiles(Skeleton skeleton) : IDeferredFiles
    {
        public string Root => skeleton.Root;

        public string AddTarget(string target) => skeleton.AddTarget(target);

        public void Defer(string path, Node node) => skeleton.Defer(path, node);
    }
}
