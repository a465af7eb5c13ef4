using Holdfast.Agent.Planning;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Upgrades;
using Holdfast.Cluster.Voting;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Operations;

// The changes of the cluster's settings record.
internal sealed partial class ClusterOperations
{
    /// <summary>Raises the format of the cluster's records, if every node reads it.</summary>
    /// <remarks>A node that joins at this moment, or says that it runs another build, is judged too.</remarks>
    /// <returns>False when it was raised before.</returns>
    /// <exception cref="HoldfastException">Codes <c>upgrade.older-builds</c>, <c>store.contended</c>.</exception>
    /// <param name="migrate">Returns the roles that change in the same commit, with their present revisions.</param>
    public async Task<bool> RaiseFormatAsync(
        int format,
        Func<ClusterView, Task<IReadOnlyList<Versioned<RoleSpec>>>> migrate,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await feed.RefreshAsync(cancellationToken);
            var view = Situation().View;
            var settings = view.Settings ?? throw new StoreUnavailableException("The cluster is still being created.");
            var next = UpgradeRules.Raise(view, settings, format);
            if (next == settings)
                return false;
            var roles = await migrate(view);
            // A node that is admitted advances the planner's key, so that it is either seen here or judged by the new
            // settings there.
            StoreCondition[] judged =
            [
                new(RegistryKeys.Settings, view.SettingsRevision),
                new(RegistryKeys.Planner, view.PlannerRevision),
                .. roles.Select(role => new StoreCondition(RegistryKeys.Role(role.Value.Name), role.Revision)),
                .. view.Builds.Values.Select(build => new StoreCondition(
                    RegistryKeys.Build(build.Value.Node),
                    build.Revision
                )),
            ];
            if (
                await TryAsync(
                    await registry.Store.CommitAsync(
                        new(
                            [.. judged],
                            [
                                new(
                                    RegistryKeys.Settings,
                                    RegistryJson.Encode(next, RegistryJson.Default.ClusterSettings)
                                ),
                                PlannerMark.Write(self),
                                .. roles.Select(role => new StoreWrite(
                                    RegistryKeys.Role(role.Value.Name),
                                    RegistryJson.Encode(role.Value, RegistryJson.Default.RoleSpec)
                                )),
                            ]
                        ),
                        cancellationToken
                    ),
                    cancellationToken
                )
            )
                return true;
        }

        throw Contended("the cluster's nodes");
    }

    /// <summary>Has every node's leases use a timing from their next renewal on.</summary>
    public Task UseProfileAsync(string profile, CancellationToken cancellationToken) =>
        UpdateSettingsAsync(settings => settings with { Profile = profile }, cancellationToken);

    /// <summary>Takes every role but the management service offline, or lets them start again.</summary>
    /// <exception cref="HoldfastException">Codes <c>role.in-maintenance</c>, <c>format.not-yet</c>.</exception>
    public async Task<string> SetStoppedAsync(bool stopped, CancellationToken cancellationToken)
    {
        await feed.RefreshAsync(cancellationToken);
        var (view, seen) = Situation();
        foreach (var role in view.Roles.Keys.Where(role => stopped && role != ClusterStop.ExemptRole))
            Planner.RequireNoMaintenance(view, role, seen.Wall);
        await UpdateSettingsAsync(settings => settings with { Stopped = stopped }, cancellationToken);
        var message = stopped
            ? "Cluster stop requested. Roles and jobs stay offline until 'holdfast cluster start'."
            : "Cluster start requested.";
        journal.Add(stopped ? "cluster.stop-asked" : "cluster.start-asked", message);
        return message;
    }

    /// <summary>Changes the number of voters, or when a failed one is replaced.</summary>
    /// <exception cref="HoldfastException">Codes <c>voters.invalid</c>, <c>format.not-yet</c>.</exception>
    public async Task<string> SetVotersAsync(VotersRequest request, CancellationToken cancellationToken)
    {
        VoterPolicy Next() =>
            new VoterRoster(Situation().View).Policy.Change(request.Count, request.ReplaceAfterSeconds);
        await UpdateSettingsAsync(settings => settings with { Voters = Next() }, cancellationToken);
        var policy = Next();
        var message =
            $"The number of voters is set to {(object?)policy.Count ?? "auto"}. "
            + $"A spare replaces a voter that has been down for {Durations.Format(policy.ReplaceAfter)}.";
        journal.Add("cluster.voters-set", message);
        return message;
    }

    /// <exception cref="HoldfastException">Code <c>format.not-yet</c>.</exception>
    /// <returns>The oldest fork, if it was dropped to make room.</returns>
    public async Task<RecoveryFork?> RecordForkAsync(RecoveryFork fork, CancellationToken cancellationToken)
    {
        RecoveryFork? dropped = null;
        await UpdateSettingsAsync(Add, cancellationToken);
        return dropped;

        ClusterSettings Add(ClusterSettings settings)
        {
            var next = settings.WithForks([fork]);
            dropped ??= settings.Forks?.Except(next.Forks!).FirstOrDefault();
            return next;
        }
    }

    private async Task UpdateSettingsAsync(
        Func<ClusterSettings, ClusterSettings> change,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var view = Situation().View;
            var settings = view.Settings ?? throw new StoreUnavailableException("The cluster is still being created.");
            var next = change(settings);
            RecordFormat.Require(next, settings.Format, "This request");
            if (
                next == settings
                || await TryAsync(
                    await registry.PutAsync(
                        RegistryKeys.Settings,
                        next,
                        RegistryJson.Default.ClusterSettings,
                        view.SettingsRevision,
                        cancellationToken
                    ),
                    cancellationToken
                )
            )
                return;
        }

        throw Contended("the settings");
    }

    /// <summary>The format that the cluster's records have now.</summary>
    public int Format => Situation().View.Settings?.Format ?? RecordFormat.First;
}
