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
/// Asks the nodes whether a policy's paths are readable, its vaults answer and its binary logs can be replayed, and how
/// large its items are. The findings are warnings, because a policy may be applied before its data exists.
/// </summary>
internal sealed class PolicyProbe(
    AgentLink agent,
    PolicyDesk policies,
    VaultDesk vaults,
    ClusterFollower follower,
    Capacity.CapacityWatch capacity,
    TimeProvider time
)
{
    private const int MaxParallel = 4;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(7);

    /// <summary>
    /// Adds a problem for each new log job whose server is running and writes no usable log. An existing one shows a
    /// gap instead, so that its policy stays editable.
    /// </summary>
    public async Task<PolicyBatch> CheckNewLogsAsync(PolicyBatch batch, Person by, CancellationToken stop)
    {
        List<PolicyPreview> previews = [];
        foreach (var (compiled, preview) in batch.Compiled.Zip(batch.Previews))
        {
            var checks =
                from job in compiled.Jobs
                where job.Purpose == "log" && preview.Jobs.Any(one => one.Name == job.Name && one.Action == "create")
                join item in compiled.Things on job.Thing equals item.JobKey
                where item.Server is { Programs: null, OptionFile: null, PasswordSecret: null, AcceptStatements: null }
                from node in NodesOf(job, item)
                select new Check("things", item.Name, node, new(LookKind.LogObstacles) { Server = AddressOf(item) });
            var found = await WithinLimitAsync([.. checks.Distinct()], FindAsync, stop);
            previews.Add(preview with { Problems = [.. preview.Problems, .. found.SelectMany(problems => problems)] });
        }

        return previews.Count == batch.Previews.Length ? batch with { Previews = [.. previews] } : batch;

        async Task<IEnumerable<PolicyProblem>> FindAsync(Check check, CancellationToken limit)
        {
            try
            {
                var output = await agent.DownloadAsync(
                    NodeVaultApi.Look.At(check.Node!),
                    check.Request,
                    limit,
                    by.Caller
                );
                return from obstacle in LookOutput.Read(ListingHelpers.FindLogObstacles, output)
                    select new PolicyProblem(check.Field, $"include {check.Subject}, whose server {obstacle}");
            }
            catch (Exception error) when (error is HoldfastException || limit.IsCancellationRequested)
            {
                return [];
            }
        }
    }

    public async Task<PolicyPreview> AnnotateAsync(
        PolicyPreview preview,
        Policy policy,
        Person by,
        CancellationToken stop
    )
    {
        if (!preview.Problems.IsEmpty)
            return preview;

        var compiled = policies.Compile(policy);
        var checking = RunAsync(compiled, UserOf(policy), by, stop);
        var sizes = await WithinLimitAsync(
            [.. compiled.Things],
            (item, limit) => MeasureAsync(item, compiled, UserOf(policy), by, limit),
            stop
        );
        var free = capacity.Registered.ToDictionary(vault => vault.Name, vault => vault.FreeBytes);
        return SizeEstimates.AddTo(
            preview with
            {
                Warnings =
                [
                    .. await checking,
                    .. sizes.Select(one => one.Problem).OfType<PolicyProblem>(),
                    .. preview.Warnings,
                ],
            },
            policy,
            [.. compiled.Things.Zip(sizes.Select(one => one.Size))],
            vault => free.GetValueOrDefault(vault)
        );
    }

    public async Task<ApplyResponse> AnnotateAsync(ApplyResponse plan, string yaml, Person by, CancellationToken stop)
    {
        var found = await Task.WhenAll(
            PolicyDesk
                .PoliciesIn(yaml)
                .Select(async policy =>
                    (await RunAsync(policies.Compile(policy), UserOf(policy), by, stop)).Select(one =>
                        $"policies.{policy.Name}: {PolicyText.AsWritten(one)}"
                    )
                )
        );
        List<string> warnings = [.. plan.Warnings ?? [], .. found.SelectMany(lines => lines)];
        return warnings.Count == 0 ? plan : plan with { Warnings = warnings };
    }

    private async Task<IEnumerable<PolicyProblem>> RunAsync(
        CompiledPolicy policy,
        string? user,
        Person by,
        CancellationToken stop
    )
    {
        var checks = ChecksOf(policy, user).Distinct().ToList();
        var found = await WithinLimitAsync(checks, (check, limit) => AskAsync(check, by, limit), stop);
        return from pair in checks.Zip(found)
            from finding in pair.Second
            select new PolicyProblem(pair.First.Field, $"include {pair.First.Subject}, which {finding}");
    }

    /// <param name="ask">Must return its own answer when its token is cancelled.</param>
    private async Task<TAnswer[]> WithinLimitAsync<TQuestion, TAnswer>(
        List<TQuestion> questions,
        Func<TQuestion, CancellationToken, Task<TAnswer>> ask,
        CancellationToken stop
    )
    {
        var answers = new TAnswer[questions.Count];
        using var limit = new CancellationTokenSource(TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallel, CancellationToken = stop };
        await Parallel.ForAsync(0, questions.Count, options, async (index, _) =>
            answers[index] = await ask(questions[index], either.Token)
        );
        return answers;
    }

    // The estimate names an item that was not measured, and the other checks say why its node did not answer.
    private async Task<(SourceSize? Size, PolicyProblem? Problem)> MeasureAsync(
        ProtectedThing item,
        CompiledPolicy compiled,
        string? user,
        Person by,
        CancellationToken limit
    )
    {
        var jobs = compiled.Jobs.Where(job => job.Purpose == "backup" && job.Thing == item.JobKey);
        if (
            jobs.SelectMany(job => NodesOf(job, item)).FirstOrDefault() is not { } node
            || item.Class.SourceOf(item, policies.Inventory) is not { } source
        )
            return default;
        try
        {
            var request = new LookRequest(LookKind.SourceSize) { Source = source, User = user };
            var output = await agent.DownloadAsync(NodeVaultApi.Look.At(node), request, limit, by.Caller);
            return (LookOutput.Read(ListingHelpers.MeasureSource, output), null);
        }
        catch (HoldfastException error) when (error.Code.StartsWith("pattern.", StringComparison.Ordinal))
        {
            return (null, new("things", $"include {item.Name}, whose backup would fail on {node}: {error.Message}"));
        }
        catch (Exception error) when (error is HoldfastException || limit.IsCancellationRequested)
        {
            return default;
        }
    }

    private static ServerAddress AddressOf(ProtectedThing item) =>
        new(item.Name, item.Server!.Engine, item.Server.Data, item.Server.Socket, item.Server.User)
        {
            Spool = item.Server.Spool,
        };

    private static string? UserOf(Policy policy) => policy.User ?? (Environment.IsPrivilegedProcess ? "nobody" : null);

    private IEnumerable<Check> ChecksOf(CompiledPolicy compiled, string? user)
    {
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
            if (item.Server is { BinaryLog: true, Programs: null, OptionFile: null, PasswordSecret: null })
                yield return new("things", item.Name, node, new(LookKind.ReplayRisks) { Server = AddressOf(item) });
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
