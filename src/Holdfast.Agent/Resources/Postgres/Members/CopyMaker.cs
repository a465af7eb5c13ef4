using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Runs the steps that create or replace a member's data, and reports them.</summary>
internal sealed class CopyMaker(ResourceContext context, LocalMember member, MemberReporter reporter)
{
    private string? _announced;

    public async Task CreateAsync(MemberView view, PrimaryTerm term, CancellationToken cancellationToken)
    {
        var (settings, server) = (view.Settings, member.Server);
        var vault = new VaultSource(context, settings, member.AddEvent);
        var (doing, done) =
            settings.Adopt is not null ? ("adopting", "adopted")
            : settings.Restore.IsEmpty ? ("creating", "created")
            : ("restoring", "restored");
        term.ReportWaiting($"{doing} the database");
        await RunAsync(view, MemberState.Initializing, Create, cancellationToken);
        member.AddEvent("database.created", $"{view.Node} {done} the database in {settings.DataOn(view.Node)}.");

        Task<DataDirectory> Create() =>
            settings.Adopt is { } adopt ? server.AdoptAsync(adopt.ConfigDirectory, cancellationToken)
            : settings.Restore.IsEmpty ? server.InitializeAsync(cancellationToken)
            : server.RestoreAsync(
                (path, token) => vault.RestoreAsync(settings.Restore, path, isInPlace: false, token),
                cancellationToken
            );
    }

    public async Task CloneAsync(MemberView view, string reason, CancellationToken cancellationToken)
    {
        Announce("database.cloning", $"{view.Node} is cloning {view.Role}, because {reason}.");
        await RunAsync(
            view,
            MemberState.Cloning,
            () => CopyAsync(view, source => member.Server.CloneAsync(source, cancellationToken)),
            cancellationToken
        );
        member.AddEvent("database.cloned", $"{view.Node} has a new copy of {view.Role}.");
    }

    public async Task RejoinAsync(MemberView view, string reason, Lineage? lineage, CancellationToken cancellationToken)
    {
        Announce("database.rejoining", $"{view.Node} must be rewound or cloned, because {reason}.");
        await RunAsync(
            view,
            lineage == Lineage.WalRemoved ? MemberState.Cloning : MemberState.Rewinding,
            () => CopyAsync(view, source => member.Server.RejoinAsync(source, cancellationToken)),
            cancellationToken
        );
        member.AddEvent("database.rejoined", $"{view.Node} can follow {view.Source!.Node} again.");
    }

    public async Task<UpgradedCopy> UpgradeAsync(
        MemberView view,
        MajorUpgrade upgrade,
        CancellationToken cancellationToken
    )
    {
        UpgradedCopy? copy = null;
        await RunAsync(view, MemberState.Initializing, UpgradeAsync, cancellationToken);
        return copy!;

        async Task<DataDirectory> UpgradeAsync()
        {
            (var directory, copy) = await member.Server.UpgradeAsync(
                upgrade,
                view.Settings.Parameters,
                cancellationToken
            );
            return directory;
        }
    }

    /// <summary>Sets a copy of the replaced database aside, in favour of a kept copy of the recorded one.</summary>
    public async Task ExchangeAsync(MemberView view, CancellationToken cancellationToken)
    {
        var record = view.Record!;
        var kept = member
            .Directory!.Kept.Where(copy => copy.SystemId == record.SystemId)
            .OrderBy(copy => copy.CopyId != record.Primary.Id)
            .FirstOrDefault();
        await RunAsync(
            view,
            MemberState.Starting,
            () => member.Server.ExchangeAsync(kept?.CopyId, cancellationToken),
            cancellationToken
        );
        member.ForgetDirectory();
    }

    /// <summary>Records the beginning of a step, but not each retry.</summary>
    private void Announce(string kind, string message)
    {
        if (_announced != message)
            member.AddEvent(kind, _announced = message);
    }

    private async Task RunAsync(
        MemberView view,
        MemberState state,
        Func<Task<DataDirectory>> step,
        CancellationToken cancellationToken
    )
    {
        await member.Spool.StopAsync(cancellationToken);

        // The store must stop naming the copy before it changes, or the planner could choose it.
        member.ForgetDirectory();
        await reporter.StoreAsync(member.Describe(view, state), cancellationToken);
        try
        {
            member.SetDirectory(await step());
            _announced = null;
        }
        catch (OperationCanceledException)
        {
            member.HasAbandonedStep = true;
            throw;
        }
    }

    private async Task<DataDirectory> CopyAsync(MemberView view, Func<SourceServer, Task<DataDirectory>> copy)
    {
        var source = view.SourceForRepair();
        if (!view.Settings.CloneFromVault)
            return await copy(source);

        var vault = new VaultSource(context, view.Settings, member.AddEvent);
        var needed = view.Cluster.PrimaryReportOf(view.Role)!.Position!.Value.Lsn;
        try
        {
            return await copy(
                source with
                {
                    Fill = (path, token) => vault.CloneAsync(view.Cluster, view.Record!, path, needed, token),
                }
            );
        }
        catch (HoldfastException failure)
        {
            member.AddEvent(
                "database.vault-unused",
                $"{view.Node} copies from {source.Node} instead of the vault: {failure.Message}"
            );
            return await copy(source);
        }
    }
}
