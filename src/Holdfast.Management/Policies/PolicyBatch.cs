using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>Policies that are taken together, with what is declared beside them: all of it or nothing.</summary>
/// <param name="Policies">The policies.</param>
/// <param name="Previews">What each of them changes, in the same order.</param>
/// <param name="Others">The roles, jobs and calendars of the same file; empty for none.</param>
internal sealed record PolicyBatch(ImmutableArray<Policy> Policies, ImmutableArray<PolicyPreview> Previews, string Others)
{
    /// <summary>Gets each policy's items and jobs, in the same order.</summary>
    public ImmutableArray<CompiledPolicy> Compiled { get; init; } = [];

    /// <summary>Gets the histories with which they were compiled.</summary>
    public ItemHistories Histories { get; init; } = ItemHistories.Empty;

    /// <summary>Gets whether the cluster's record format lets jobs have a <see cref="JobDigest"/>.</summary>
    public bool HasDigests { get; init; }

    /// <summary>Gets what any node is asked to apply: one declaration, so that it is judged and stored as one. Empty when nothing is.</summary>
    public string Declaration => string.Join("\n---\n", Others.Length == 0 ? Declarations : Declarations.Prepend(Others));

    /// <summary>Gets the jobs that no policy wants any more.</summary>
    public IEnumerable<string> Retiring => Previews.SelectMany(preview => preview.Jobs).Where(job => job.Action == "retire").Select(job => job.Name);

    /// <summary>Gets the warnings about what the items cover. The rest is advice, which only a preview shows.</summary>
    public IEnumerable<string> ItemWarnings => Policies.Zip(Previews).SelectMany(policy => policy.Second.Warnings
        .Where(warning => warning.Field.Split('[', '.')[0] is "things" or "fleet")
        .Select(warning => $"policies.{policy.First.Name}: {PolicyText.AsWritten(warning)}"));

    /// <summary>Refuses the batch when a policy of it has a mistake.</summary>
    /// <param name="named">Whether it is told which policy, too.</param>
    /// <exception cref="HoldfastException">Code <c>policy.invalid</c>, naming every mistake.</exception>
    public void ThrowIfInvalid(bool named)
    {
        var mistakes = Policies.Zip(Previews).SelectMany(policy => policy.Second.Problems.Select(problem => named ? $"policies.{policy.First.Name}: {PolicyText.AsWritten(problem)}" : problem.ToString())).ToList();
        var keys = Policies.Zip(Previews).SelectMany(policy => policy.Second.Problems.Select(one =>
            new InvalidKey(named ? $"policies.{policy.First.Name}.{one.Field}".TrimEnd('.') : one.Field, one.Message)));
        if (mistakes.Count > 0) throw new HoldfastException(ErrorKind.Invalid, "policy.invalid", string.Join('\n', mistakes), "Nothing was changed.",
            details: new(InvalidKeys: [.. keys]));
    }

    /// <summary>Refuses the batch when somebody else changed a policy of it since it was read.</summary>
    /// <param name="present">Those that there are.</param>
    /// <exception cref="HoldfastException">Code <c>policy.changed</c>.</exception>
    public void RequireUnchanged(ImmutableArray<Policy> present)
    {
        foreach (var policy in Policies)
            Revisions.Require(policy.Revision, Stored(present, policy), policy with { Revision = null },
                PolicyJson.Default.Policy, "policy.changed", $"policy {policy.Name}");
    }

    /// <summary>What happens to each policy.</summary>
    /// <param name="present">Those that there are.</param>
    public IReadOnlyList<PolicyChange> Changes(ImmutableArray<Policy> present) =>
    [
        .. Policies.Select(policy =>
            Stored(present, policy) is not { } before ? new PolicyChange(policy.Name, "create")
            : PolicyText.Write(before) == PolicyText.Write(policy with { Revision = null })
                ? new(policy.Name, "unchanged")
            : new(policy.Name, "update") { Fields = PolicyDiff.Between(before, policy) }),
    ];

    private IEnumerable<string> Declarations =>
        from policy in Compiled.Zip(Previews)
        from job in policy.First.Jobs
        where policy.Second.Jobs.Any(change => change.Name == job.Name && change.Action is "create" or "update")
        select HasDigests ? job.DeclareWithDigest() : job.Declaration;

    private static Policy? Stored(ImmutableArray<Policy> present, Policy policy) =>
        present.FirstOrDefault(known => known.Identity == policy.Identity);
}
