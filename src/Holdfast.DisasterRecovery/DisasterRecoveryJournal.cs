using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery;

/// <summary>The record of one recovery: its confirmed plan, with the finished steps marked.</summary>
/// <param name="Id">Also the ID of its pin in the vault.</param>
/// <param name="Options">The options as given. The same ones resume it.</param>
/// <param name="Vault">The vault's location, without credentials.</param>
internal sealed record DisasterRecoveryJournal(
    string Id,
    DateTimeOffset Started,
    IReadOnlyDictionary<string, string> Options,
    string Vault,
    RecoveryPlan Plan
)
{
    public const int CurrentVersion = 1;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Gets the vault's registered name, if the command used it.</summary>
    public string? VaultName { get; init; }

    /// <summary>Gets the error that ended the last run.</summary>
    public string? Error { get; init; }

    /// <summary>Gets the command that undoes it; null unless it has saved a safety copy.</summary>
    public string? Undo { get; init; }

    /// <summary>Gets when it was completed or cancelled.</summary>
    public DateTimeOffset? Ended { get; init; }

    public bool IsComplete => Plan.Steps.All(step => step.Done);

    /// <summary>The sentence that ends with <see cref="Undo"/>; empty without one.</summary>
    public string UndoHint() => Undo is null ? "" : $"To undo the recovery: {Undo}";

    public RecoveryPlan PlanToResume() => Plan with { Resumes = Id };

    public DisasterRecoveryJournal WithDone(string stepId) =>
        this with
        {
            Error = null,
            Plan = Plan with
            {
                Steps = [.. Plan.Steps.Select(step => step.Id == stepId ? step with { Done = true } : step)],
            },
        };
}
