using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Settings;
using Holdfast.Management.Vaults;
using Holdfast.Model.Retention;

namespace Holdfast.Management.Api;

/// <summary>Handles the <see cref="CoverageApi"/>.</summary>
internal sealed class CoverageOperations(
    CoverageWatch watch,
    TopologyReader topologies,
    AcceptanceStore acceptances,
    PolicyDesk policies,
    VaultDesk vaults,
    SettingsDesk settings,
    RepositoryDatabase repository,
    Recoveries.FormatGuard format,
    TimeProvider time
)
{
    private const int MaxReasonLength = 200;

    public IEnumerable<Operation> All() =>
        [
            CoverageApi.Get.HandledBy((http, _) => watch.ReportAsync(http.RequestAborted)),
            CoverageApi.GetItem.HandledBy(
                (http, _) =>
                    DescribeAsync(
                        ListQueries.Text(http, "id") ?? throw ListQueries.Invalid("id", "is missing"),
                        ListQueries.Time(http, "before"),
                        http.RequestAborted
                    )
            ),
            CoverageApi.Accept.HandledBy((http, by, request) => AcceptAsync(request, by, http.RequestAborted)),
            CoverageApi.Withdraw.HandledBy((http, by, request) => WithdrawAsync(request, by, http.RequestAborted)),
            CoverageApi.Protect.HandledBy((http, by, request) => ProtectAsync(request, by, http.RequestAborted)),
        ];

    /// <summary>Finds an ID by itself or by the name in it.</summary>
    internal static string? FindId(IReadOnlyList<string> ids, string wanted) =>
        ids.Contains(wanted)
            ? wanted
            : ids.Where(id => id.Split(':', 2)[1] == wanted).ToList() switch
            {
                [] => null,
                [var only] => only,
                var several => throw new HoldfastException(
                    ErrorKind.Invalid,
                    "coverage.item-ambiguous",
                    $"Several items are named {wanted}.",
                    $"Use one of these: {string.Join(", ", several)}."
                ),
            };

    private static T Require<T>(IReadOnlyList<T> items, Func<T, string> idOf, string wanted) =>
        FindId([.. items.Select(idOf)], wanted) is { } id
            ? items.First(item => idOf(item) == id)
            : throw NotFound(wanted);

    private static HoldfastException NotFound(string wanted) =>
        new(
            ErrorKind.NotFound,
            "coverage.item-not-found",
            $"There is no item {wanted}.",
            "List the items with 'holdfast coverage'.",
            details: new(SuggestedAction.Show("coverage"))
        );

    private async Task<ItemDetail> DescribeAsync(string id, DateTimeOffset? before, CancellationToken token) =>
        await watch.DescribeAsync(id, before, token) ?? throw NotFound(id);

    private async Task<Done> AcceptAsync(AcceptGapRequest request, Person by, CancellationToken cancellationToken)
    {
        var reason = request.Reason.Trim();
        if (reason.Length is 0 or > MaxReasonLength || reason.Any(char.IsControl))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "coverage.reason-invalid",
                $"reason: must be one line of 1 to {MaxReasonLength} characters.",
                "Nothing was changed."
            );

        var item = Require((await watch.ReportAsync(cancellationToken)).Items, item => item.Id, request.Item);
        if (item.Protected)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "coverage.no-gap",
                $"{item.Id} has no gap to accept.",
                "Nothing was changed."
            );

        var acceptance = new Acceptance(
            item.Id,
            [.. item.Gaps.Select(gap => gap.Kind)],
            new(reason, by.Name, time.GetUtcNow())
        );
        var gaps = string.Join(" and ", acceptance.Gaps);
        await acceptances.PutAsync(acceptance, by.Did($"accepted {gaps} for {item.Id}: {reason}"), cancellationToken);
        return new($"Accepted {gaps} for {item.Id}. A gap of another kind is still reported.");
    }

    private async Task<Done> WithdrawAsync(
        WithdrawAcceptanceRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        var id = FindId([.. acceptances.All.Select(acceptance => acceptance.Item)], request.Item)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "coverage.not-accepted",
                $"{request.Item} has no accepted gap.",
                "See 'holdfast coverage'.",
                details: new(SuggestedAction.Show("coverage"))
            );
        await acceptances.RemoveAsync(id, by.Did($"withdrew the acceptance for {id}"), cancellationToken);
        return new($"The gaps of {id} are no longer accepted.");
    }

    private async Task<ProtectItemResult> ProtectAsync(
        ProtectItemRequest request,
        Person by,
        CancellationToken cancellationToken
    )
    {
        if (request.Item.StartsWith($"{Fleet.FleetCoverage.Kind}:", StringComparison.Ordinal))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "request.invalid",
                $"{request.Item} needs a policy that names its paths.",
                "'holdfast coverage' shows a command that creates one."
            );

        var vault = vaults.Require(request.Vault).ForPolicies;
        var topology = await topologies.ReadAsync(inBackground: false, cancellationToken);
        var item = Require(
            new ItemInventory(topology, [.. VaultJobFacts.Of(topology)]).List(),
            item => item.Id,
            request.Item
        );
        var wanted = ProtectionPolicy.For(item, vault, Environment.IsPrivilegedProcess);

        // The policy of an earlier call may have been edited since.
        var present = policies.All.FirstOrDefault(policy => policy.Name == wanted.Name);
        if (present is { Suspended: true })
            throw new HoldfastException(
                ErrorKind.Conflict,
                "coverage.policy-suspended",
                $"Policy {present.Name} protects {item.Id}, but it is suspended.",
                "Remove 'suspended: true' from it."
            );

        if (present is null && await TryAddCopyAsync(item, vault, topology, by, cancellationToken) is { } copied)
            return copied;

        var obstacle = present is null
            ? await RetentionObstacleAsync(wanted, vault, topology, cancellationToken)
            : null;
        if (obstacle is not null)
            wanted = wanted with { Retention = new() };
        var retention = obstacle is null
            ? $"It deletes snapshots after {ProtectionPolicy.KeepWithin}. "
                + $"They can be recovered for another {UndoPeriod.Default}."
            : $"It keeps all snapshots, because {obstacle}.";

        var applied = await policies.PutAsync(wanted.Name, present ?? wanted, by, cancellationToken);
        return new(
            present is null
                ? $"Created policy {wanted.Name}: it backs up {item.Id} to vault {vault.Name} every 24 hours, "
                    + $"with an RPO of {Durations.Format(wanted.Rpo!.Value)} and a daily check. {retention}"
                : $"Policy {wanted.Name} exists already.",
            wanted.Name,
            [.. applied.Jobs.Where(job => job.Purpose == "backup").Select(job => job.Name)],
            [.. applied.Warnings.Select(PolicyText.AsWritten)]
        );
    }

    /// <summary>Gives the policy of an earlier call a copy in the vault, so that the source is read once.</summary>
    /// <returns>Null unless that policy has a recent backup to copy.</returns>
    private async Task<ProtectItemResult?> TryAddCopyAsync(
        DataItem item,
        PolicyVault vault,
        ClusterTopology topology,
        Person by,
        CancellationToken token
    )
    {
        var own = policies.All.Where(one => one is { Description: ProtectionPolicy.Description, Suspended: false });
        if (!own.Any() || !await format.IsReachedAsync(token, PolicyJobKeys.SinceFormat))
            return null;
        var covered = (await watch.ReportAsync(token)).Items.FirstOrDefault(one => one.Id == item.Id);
        var policy = own.FirstOrDefault(one =>
            covered?.Policies.Contains(one.Name) == true
            && covered.Copies.Any(copy => !copy.Stale && copy.Vault == one.Vaults.FirstOrDefault())
        );
        if (policy is null)
            return null;

        var message = $"Policy {policy.Name} already uses vault {vault.Name}.";
        if (!policy.AllVaults.Contains(vault.Name))
        {
            var (earlier, copy) = (policy.Copies ?? [], new PolicyCopyTarget { Vault = vault.Name });
            policy = policy with { Copies = [.. earlier, copy] };
            if (!policies.Compile(policy).Problems.IsEmpty)
                return null;
            message = $"Policy {policy.Name} now copies {item.Id} from vault {policy.Vaults[0]} to vault {vault.Name}.";
            if (await RetentionObstacleAsync(policy, vault, topology, token) is { } obstacle)
            {
                policy = policy with { Copies = [.. earlier, copy with { Retention = new() }] };
                message += $" It keeps all copies, because {obstacle}.";
            }
        }

        var applied = await policies.PutAsync(policy.Name, policy, by, token);
        var jobs = applied.Jobs.Where(job =>
            job.Purpose == "backup" || (job.Purpose, job.Vault) == ("copy", vault.Name)
        );
        return new(
            message,
            policy.Name,
            [.. jobs.OrderBy(job => job.Purpose == "copy").Select(job => job.Name)],
            [.. applied.Warnings.Select(PolicyText.AsWritten)]
        );
    }

    private async Task<string?> RetentionObstacleAsync(
        Policy policy,
        PolicyVault vault,
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<SnapshotSeries> series;
        try
        {
            await vaults.CatalogueAsync(vault.Name, cancellationToken);
            series = await repository.Snapshots.ListSeriesAsync(cancellationToken);
        }
        catch (HoldfastException error)
        {
            return $"the vault's present snapshots cannot be listed: {error.Message.TrimEnd('.')}";
        }

        var location = VaultState.Normalize(vault.Location);
        var resolved = await topologies.ResolveAsync(topology, [new(vault.Location, vault.Name)], cancellationToken);
        DestructiveAct[] acts =
        [
            DestructiveActs.RetentionLower,
            DestructiveActs.SnapshotForget,
            DestructiveActs.VaultPrune,
        ];
        return ProtectionPolicy.RetentionObstacle(
            from job in policies.Compile(policy).Jobs
            where job.Purpose == "prune"
            select job.Role.Resources[0].Properties["host"].Text,
            [
                .. series.Where(one => one.Vault == vault.Location).Select(one => one.Content.Host),
                .. VaultJobFacts
                    .Of(topology)
                    .Where(job => job.Vault == location)
                    .Select(job => job.Options.SnapshotHost()),
            ],
            new StorageLocator(resolved).OfVault(vault.Location, vault.Node),
            acts.Any(act => settings.Current.SecondPerson.Names(act.Name))
        );
    }
}
