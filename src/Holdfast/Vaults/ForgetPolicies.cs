using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Vaults;

/// <summary>What the policies of this machine's cluster keep, which the rules of <c>vault forget</c> spare.</summary>
/// <param name="Failure">Why the cluster could not be asked.</param>
internal sealed record ForgetPolicies(PolicyClaims? Claims = null, string? Failure = null)
{
    public static async Task<ForgetPolicies> AskAsync(Invocation run, VaultRepository vault, CancellationToken stop)
    {
        var state = run.Variable("HOLDFAST_STATE") ?? NodePaths.DefaultState;
        if (!RegisteredVaults.HasAgent(run) && !File.Exists(Path.Join(state, "node.json")))
            return new();
        try
        {
            var call = RetentionApi.GetClaims.With("vault", MissingPoints.Normalize(vault.Backend.Location));
            return new(await run.Agent.CallAsync(call, stop));
        }
        catch (HoldfastException error)
        {
            return new(Failure: error.Message);
        }
    }

    /// <param name="decide">Applies the rules, given a further reason to keep a point.</param>
    /// <exception cref="HoldfastException">Code <c>forget.policies-unknown</c>.</exception>
    public ForgetPlan Spare(
        IReadOnlyList<Snapshot> all,
        DateTimeOffset now,
        TimeZoneInfo zone,
        Func<Func<RestorePoint, string?>?, ForgetPlan> decide
    )
    {
        var plan = decide(PolicyGuard.For(Claims, all, now, zone));
        if (Failure is not null && plan.Forget.FirstOrDefault(MayBeOfPolicy) is { } snapshot)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "forget.policies-unknown",
                $"A policy may keep snapshot {snapshot.ShortId}, and the cluster could not be asked. {Failure}",
                "Nothing was removed. Run it as root while the agent is running, or add --ignore-policies."
            );
        return Claims?.KeepsTrash == true ? plan with { Purge = [] } : plan;
    }

    private static bool MayBeOfPolicy(Snapshot snapshot) =>
        snapshot.ToPoint() is { IsFromJob: true } point
        && point.Owner?.StartsWith(Owners.OfJob(""), StringComparison.Ordinal) != true;
}
