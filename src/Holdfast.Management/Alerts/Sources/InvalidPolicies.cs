using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>
/// Reports a policy that has become invalid, for example because it names a removed node. Its RPO is no longer
/// evaluated, and an item may have no job. The trigger is one that existing rules know.
/// </summary>
internal sealed class InvalidPolicies
{
    public const string Source = "invalid-policies";

    /// <summary>How long a policy may be invalid because the nodes have not reported their inventory yet.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private Dictionary<string, TimeSpan> _since = [];

    /// <summary>Gets whether a policy was invalid at the last look.</summary>
    public bool IsWaiting => _since.Count > 0;

    /// <param name="open">The subjects of this source's open alerts, which a restart must not close.</param>
    /// <param name="now">A monotonic clock.</param>
    public ImmutableArray<AlertSignal> Observe(
        IEnumerable<(Policy Policy, PolicyProblem? Problem)> policies,
        IReadOnlyCollection<string> open,
        TimeSpan now
    )
    {
        var invalid = policies.Where(one => one is { Problem: not null, Policy.Suspended: false }).ToList();
        _since = invalid.ToDictionary(one => one.Policy.Name, one => _since.GetValueOrDefault(one.Policy.Name, now));
        return
        [
            .. from one in invalid
            let name = one.Policy.Name
            let subject = $"policy:{name}"
            where now - _since[name] >= Patience || open.Contains(subject)
            select new AlertSignal
            {
                Trigger = AlertTrigger.JobMissed,
                Subject = subject,
                Sentence = $"Policy {name} is no longer valid, so some of its items may get no backups.",
                Because = PolicyText.AsWritten(one.Problem!),
                Hint = $"Correct the policy. 'holdfast policy show {name}' prints it.",
                Channels = one.Policy.AlertChannels,
            },
        ];
    }
}
