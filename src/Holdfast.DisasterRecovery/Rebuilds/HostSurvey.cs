using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Asks the new nodes what they already have, and which of the former vaults they reach.</summary>
internal sealed class HostSurvey(DisasterRecoveryContext context, IClusterClient cluster, RebuildMapping mapping)
{
    private static readonly TimeSpan VaultLimit = TimeSpan.FromSeconds(15);

    /// <summary>Says why data that is in the way stops the rebuild; null if it may be moved aside. Pure.</summary>
    public static string? BlockerOf(RebuildItem item, RebuildMapping mapping, bool overwrite) =>
        mapping.IsRehearsal ? $"{item.Name} has data. A rehearsal restores only to empty places, so remove it."
        : new[] { mapping.Vault.Location, mapping.Vault.PasswordFile }.Any(path => PathParts.IsIn(path, item.Path))
            ? $"{item.Name} has data, and contains the vault or its password. Add --skip {item.Source}."
        : overwrite ? null
        : $"{item.Name} has data, perhaps from an earlier rebuild or rehearsal. To keep it in service, add "
            + $"--skip {item.Source}. To move it aside, add --overwrite.";

    /// <summary>Returns the replicated databases and the given items that have data on their new nodes.</summary>
    /// <remarks>A member that has a database would start with it, and ignore its backup.</remarks>
    public async Task<List<RebuildItem>> FindInTheWayAsync(
        IEnumerable<RoleSpec> roles,
        IEnumerable<RebuildItem> items,
        CancellationToken token
    )
    {
        var members =
            from role in roles
            where mapping.Databases.ContainsKey(role.Name.Value)
            from node in role.PossibleOwners
            select new RebuildItem(RebuildItemKind.Database, MemberPaths.DataOf(role, node)!, role.Name.Value)
            {
                Node = node.Value,
            };
        List<RebuildItem> found = [];
        foreach (var item in members.Concat(items.Where(item => item.Node is not null)))
        {
            if ((await cluster.CallAsync(DisasterRecoveryApi.Probe.At(item.Node!), new(item.Path), token)).IsPresent)
                found.Add(item);
        }

        return found;
    }

    /// <summary>A vault that only refuses the new nodes is not lost, because the manifest brings its login.</summary>
    public async Task<List<string>> FindLostVaultsAsync(ClusterLayout former, CancellationToken token)
    {
        var vaults = former.Vaults.Select(vault => vault.Location.TrimEnd('/')).Distinct().Where(mapping.IsOtherVault);
        var asked = vaults.Select(async vault =>
            (await Task.WhenAll(mapping.Members.Select(node => IsLostAsync(node, vault)))).All(isLost => isLost)
                ? vault
                : null
        );
        return [.. (await Task.WhenAll(asked)).OfType<string>()];

        async Task<bool> IsLostAsync(string node, string vault)
        {
            using var limit = new CancellationTokenSource(VaultLimit, context.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
            try
            {
                var route = DisasterRecoveryApi.Probe.At(node);
                return !(await cluster.CallAsync(route, new(Vault: vault), either.Token)).IsPresent;
            }
            catch (OperationCanceledException) when (!token.IsCancellationRequested)
            {
                return true;
            }
            catch (HoldfastException)
            {
                return false;
            }
        }
    }
}
