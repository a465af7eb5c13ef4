using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Histories;

/// <summary>What a change of policies does to snapshots, in figures and in sentences. Pure.</summary>
internal sealed record RetentionEffects(IReadOnlyList<RetentionReport> Reports, IReadOnlyList<string> Sentences)
{
    public static RetentionEffects None { get; } = new([], []);

    /// <summary>Keeps what concerns the changed policies: a vault may hold much else that is unmanaged.</summary>
    /// <param name="keepsLess">Whether to report even that nothing expires now.</param>
    public static RetentionEffects Of(
        RetentionReport report,
        bool keepsLess,
        IEnumerable<CompiledPolicy> changed,
        IReadOnlyCollection<string> nodes
    )
    {
        List<string> sentences = [];
        if (keepsLess || report.RestorePoints + report.LogSnapshots > 0)
            sentences.Add(RetentionText.Expiry(report));

        var concerned = report.Unmanaged.Where(history => history.WasManaged).ToList();
        if (concerned.Count > 0)
            sentences.Add(RetentionText.Abandoned(concerned));
        foreach (var policy in changed.Where(policy => policy.Jobs.Any(job => job.Vault == report.Vault)))
        {
            var matcher = new AdoptionMatcher(policy, nodes);
            if (report.Unmanaged.Where(history => matcher.Propose(history) is not null).ToList() is not [_, ..] earlier)
                continue;
            sentences.Add(RetentionText.Adoptable(earlier, policy.Policy));
            concerned.AddRange(earlier);
        }

        return sentences.Count == 0 ? None : new([report with { Unmanaged = [.. concerned.Distinct()] }], sentences);
    }

    public PolicyPreview AddTo(PolicyPreview preview) =>
        preview with
        {
            Warnings = [.. Sentences.Select(sentence => new PolicyProblem("", sentence)), .. preview.Warnings],
            Retention = Reports.Count == 0 ? null : Reports,
        };

    public ApplyResponse AddTo(ApplyResponse response) =>
        Sentences.Count == 0 ? response : response with { Warnings = [.. response.Warnings ?? [], .. Sentences] };
}
