using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Compliance;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Histories;

/// <summary>Lists the snapshots that no retention rule applies to, and adopts or expires them.</summary>
internal sealed class UnmanagedService(
    AgentLink agent,
    PolicyDesk policies,
    PolicyJobService jobs,
    VaultDesk vaults,
    RetentionPreviews previews
)
{
    /// <param name="name">The vault; null for all, of which one that cannot be listed is only a warning.</param>
    public async Task<UnmanagedList> ListAsync(string? name, CancellationToken token)
    {
        var roles = await policies.RolesAsync(token);
        List<UnmanagedHistory> histories = [];
        List<string> warnings = [];
        foreach (var vault in name is null ? vaults.All.DistinctBy(one => one.Location) : [vaults.Require(name)])
        {
            try
            {
                var report = await previews.AskAsync(vault, RetentionPreviews.NodeOf(vault, roles), new(), token);
                histories.AddRange(report.Unmanaged);
            }
            catch (HoldfastException error) when (name is null && error.Code != "format.not-yet")
            {
                warnings.Add($"Vault {vault.Name} could not be listed: {error.Message}");
            }
        }

        return new(histories, warnings);
    }

    /// <param name="by">Null for a dry run.</param>
    /// <exception cref="HoldfastException">Codes <c>history.not-found</c> and <c>history.not-adoptable</c>.</exception>
    public async Task<AdoptResult> AdoptAsync(string name, AdoptRequest request, Person? by, CancellationToken token)
    {
        using var turn = by is null ? null : await policies.LockAsync(token);
        var policy = policies.Require(name);
        var roles = await policies.RolesAsync(token);
        var chosen = await ChooseAsync(policy, request, token);
        if (chosen.Count == 0)
        {
            var message =
                $"The vaults of policy {name} have no earlier snapshots that a job made of its items. "
                + "To adopt manual backups, give their history's ID from 'holdfast policy unmanaged'.";
            return new(message, [], [], []);
        }

        var histories = chosen.Aggregate(policies.Histories, (all, one) =>
            all.Adopt(
                policy.Identity,
                one.Item.Key,
                new(one.History.Vault, one.History.Id, Until(one.History, request.Until))
            )
        );
        var compiled = policies.CompileFor(policy, histories, await policies.ReadFormatAsync(token));
        var written = JobReconciliation.Adopt(compiled, roles).ToList();
        List<RetentionReport> reports = [];
        foreach (var vault in chosen.Select(one => one.History.Vault).Distinct().Select(vaults.Require))
        {
            var changes = new ClaimChanges(
                [policy.Identity],
                vault.Location,
                roles,
                ClaimChanges.After(roles, written, [])
            );
            var report = await previews.AskAsync(vault, RetentionPreviews.NodeOf(vault, roles), changes.Query, token);
            reports.Add(report with { Unmanaged = [] });
        }

        if (by is not null)
        {
            var ids = string.Join(", ", chosen.Select(one => one.History.Id));
            await policies.SaveAsync(histories, by.Did($"let policy {name} adopt the histories {ids}"), token);
            await jobs.WriteAsync(written, by.Caller, token);
        }

        var count = Plural.Of(chosen.Sum(one => one.History.Snapshots), "snapshot");
        return new(
            $"Policy {name} {(by is null ? "would adopt" : "has adopted")} {count}.",
            [.. chosen.Select(one => one.History)],
            reports,
            [
                .. chosen.Select(one =>
                    $"Adopt {RetentionText.Describe(one.History)} for the item {DisplayNames.OfItem(one.Item.Key)}."
                ),
                .. reports.Select(RetentionText.Expiry),
            ]
        );
    }

    /// <param name="by">Null for a dry run.</param>
    /// <exception cref="HoldfastException">Codes <c>history.not-found</c> and <c>history.needed</c>.</exception>
    public async Task<ExpireResult> ExpireAsync(string name, ExpireRequest request, Person? by, CancellationToken token)
    {
        var text = request.Delay ?? SnapshotApi.DefaultDelay;
        if (!Durations.TryParse(text, out var delay) || delay < TimeSpan.Zero)
        {
            var complaint = $"delay: {Durations.Complaint(text)}";
            throw new HoldfastException(ErrorKind.Invalid, "request.delay-invalid", complaint, "Nothing was changed.");
        }

        var (vault, all) = (vaults.Require(name), (await ListAsync(name, token)).Histories);
        var history = all.FirstOrDefault(one => one.Id == request.History)
            ?? throw HistoryErrors.NotFound(request.History);
        if (
            history.Kind == UnmanagedHistory.Log
            && all.Any(one => one.Kind == UnmanagedHistory.Database && one.Host == history.Host)
        )
            throw HistoryErrors.Needed(history.Id, history.Host);

        var held = history.Held == 0 ? "" : $" {history.Held} of them are under a legal hold or in use, and stay.";
        if (by is null)
        {
            var fate = delay > TimeSpan.Zero ? $"to the trash for {Durations.Format(delay)}" : "for good";
            var effect = $"{RetentionText.Describe(history)} would go {fate}.{held}";
            return new(effect, history, history.Snapshots - history.Held);
        }

        var act = new SnapshotActRequest(SnapshotAct.Expire, vault.Location, vault.PasswordFile, Delay: delay)
        {
            Until = Until(history, request.Until),
        };
        var node = RetentionPreviews.NodeOf(vault, await policies.RolesAsync(token)) ?? vaults.NodeFor(vault);
        var output = await agent.DownloadAsync(NodeVaultApi.ChangeSnapshot.At(node, history.Id), act, token, by.Caller);
        var (count, deleteAfter) = LookOutput.Read(RetentionHelpers.Expire, output);
        vaults.Outdate(vault.Name);
        var undo = deleteAfter is { } time ? $" They can be recovered until {Words.Time(time)}." : "";
        return new($"Forgot {Plural.Of(count, "snapshot")} in vault {vault.Name}.{undo}{held}", history, count);
    }

    private static DateTimeOffset Until(UnmanagedHistory history, DateTimeOffset? previewed) =>
        previewed < history.Newest ? previewed.Value : history.Newest;

    private async Task<List<(UnmanagedHistory History, ProtectedThing Item)>> ChooseAsync(
        Policy policy,
        AdoptRequest request,
        CancellationToken token
    )
    {
        var compiled = policies.Compile(policy);
        new PolicyBatch([policy], [new(compiled.Problems, [], "", [])], "").ThrowIfInvalid(named: true);
        if (request.Vault is { } other && !policy.AllVaults.Contains(other))
        {
            var hint = $"Its vaults are {string.Join(", ", policy.AllVaults)}.";
            throw HistoryErrors.NotAdoptable($"Policy {policy.Name} does not back up to vault {other}.", hint);
        }

        List<UnmanagedHistory> all = [];
        foreach (var vault in policy.AllVaults.Where(vault => vault == (request.Vault ?? vault)))
            all.AddRange((await ListAsync(vault, token)).Histories);

        var matcher = new AdoptionMatcher(compiled, [.. previews.NodeNames]);
        if (request.Histories is not { } named)
        {
            return
            [
                .. from history in all
                let item = matcher.Propose(history)
                where item is not null && (request.Item is null || DisplayNames.Matches(item.Key, request.Item))
                select (history, item),
            ];
        }

        if (named.Except(all.Select(history => history.Id)).Take(1).ToList() is [var unknown])
            throw HistoryErrors.NotFound(unknown);
        return [.. all.Where(one => named.Contains(one.Id)).Select(one => (one, matcher.Require(one, request.Item)))];
    }
}
