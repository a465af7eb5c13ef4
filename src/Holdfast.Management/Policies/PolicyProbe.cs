using Holdfast.Contracts;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Linux.Native;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Policies;

/// <summary>
/// Asks the nodes whether a policy's paths are readable, its vaults answer and its binary logs can be replayed. The
/// findings are warnings, because a policy may be applied before its data exists.
/// </summary>
internal sealed class PolicyProbe(
    AgentLink agent,
    PolicyDesk policies,
    VaultDesk vaults,
    ClusterFollower follower,
    TimeProvider time
)
{
    private const int MaxParallel = 4;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(7);

    public async Task<PolicyPreview> AnnotateAsync(
        PolicyPreview preview,
        Policy policy,
        Person by,
        CancellationToken stop
    ) =>
        preview.Problems.IsEmpty
            ? preview with
            {
                Warnings = [.. await RunAsync(policy, by, stop), .. preview.Warnings],
            }
            : preview;

    public async Task<ApplyResponse> AnnotateAsync(ApplyResponse plan, string yaml, Person by, CancellationToken stop)
    {
        var found = await Task.WhenAll(
            PolicyDesk
                .PoliciesIn(yaml)
                .Select(async policy =>
                    (await RunAsync(policy, by, stop)).Select(one =>
                        $"policies.{policy.Name}: {PolicyText.AsWritten(one)}"
                    )
                )
        );
        List<string> warnings = [.. plan.Warnings ?? [], .. found.SelectMany(lines => lines)];
        return warnings.Count == 0 ? plan : plan with { Warnings = warnings };
    }

    private async Task<IEnumerable<PolicyProblem>> RunAsync(Policy policy, Person by, CancellationToken stop)
    {
        var checks = ChecksOf(policy).Distinct().ToList();
        var found = new IEnumerable<string>[checks.Count];
        using var limit = new CancellationTokenSource(TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallel, CancellationToken = stop };
        await Parallel.ForAsync(0, checks.Count, options, async (index, _) =>
            found[index] = await AskAsync(checks[index], by, either.Token)
        );
        return from pair in checks.Zip(found)
            from finding in pair.Second
            select new PolicyProblem(pair.First.Field, $"include {pair.First.Subject}, which {finding}");
    }

    private IEnumerable<Check> ChecksOf(Policy policy)
    {
        var compiled = policies.Compile(policy);
        var user = policy.User ?? (Environment.IsPrivilegedProcess ? "nobody" : null);
        var backups =
            from job in compiled.Jobs
            where job.Purpose == "backup"
            join item in compiled.Things on job.Thing equals item.JobKey
            join vault in vaults.All on job.Vault equals vault.Name
            from node in NodesOf(job, item).DefaultIfEmpty()
            select (item, vault, node);
        foreach (var (item, vault, node) in backups)
        {
            yield return new("vaults", vault.Name, node ?? vault.Node, new(LookKind.Probe, vault.Location));
            foreach (var path in item.Class.ProbedPaths(item))
                yield return new("things", path, node, new(LookKind.Directories, Path: path) { User = user });
            if (item.Server is { BinaryLog: true, Programs: null, OptionFile: null, PasswordSecret: null } server)
            {
                var address = new ServerAddress(item.Name, server.Engine, server.Data, server.Socket, server.User);
                yield return new("things", item.Name, node, new(LookKind.ReplayRisks) { Server = address });
            }
        }
    }

    /// <summary>The nodes on which the job could run now.</summary>
    private IEnumerable<string> NodesOf(PolicyJob job, ProtectedThing item) =>
        item.Role is { } followed
            ? follower.Status!.Roles.Where(role => role.Name == followed).Select(role => role.Owner).OfType<string>()
        : job.Role.PossibleOwners.IsEmpty
            ? follower
                .Status!.Nodes.Where(node => node is { Kind: Cluster.Nodes.NodeKind.Member, State: "up" })
                .Select(node => node.Name)
        : job.Role.PossibleOwners.Select(node => node.Value);

    private async Task<IEnumerable<string>> AskAsync(Check check, Person by, CancellationToken limit)
    {
        if (check.Node is not { } node)
            return ["was not checked, because no node can run its job now."];
        var isReplay = check.Request.Kind == LookKind.ReplayRisks;
        try
        {
            // As the caller, so that a preview reveals no more about a node than browsing it does.
            var output = await agent.DownloadAsync(NodeVaultApi.Look.At(node), check.Request, limit, by.Caller);
            var risks = isReplay ? LookOutput.Read(ListingHelpers.FindReplayRisks, output) : [];
            return risks.Select(risk => $"may not be restored exactly. {risk}");
        }
        catch (HoldfastException error)
        {
            return error switch
            {
                _ when isReplay => [$"was not checked for replay risks on {node}: {error.Message}"],
                { Code: "directory.unreadable", Details.Errno: Errno.NotAFolder } => [], // A file or a device.
                { Code: "directory.unreadable", Details.Errno: Errno.NoSuchFile } => [$"does not exist on {node}."],
                { Code: "request.invalid" or "access.denied" } => [$"was not checked on {node}: {error.Message}"],
                _ => [$"cannot be read on {node}: {error.Message}"],
            };
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return [$"could not be checked on {node} within {Durations.Format(TimeLimit)}."];
        }
    }

    private sealed record Check(string Field, string Subject, string? Node, LookRequest Request);
}
