namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>Describes a scenario. Its command and its form in the console are generated from this.</summary>
/// <param name="Name">The word after <c>holdfast recover</c>.</param>
/// <param name="Situation">When it applies, such as <c>A shared volume is corrupted</c>.</param>
/// <param name="Description">What it does, in whole sentences.</param>
public sealed record ScenarioInfo(
    string Name,
    string Situation,
    string Description,
    IReadOnlyList<ScenarioOption> Options
)
{
    /// <summary>Gets whether it runs only on an appliance.</summary>
    public bool NeedsAppliance { get; init; }

    /// <summary>Gets why it cannot run on the machine that was asked; null if it can.</summary>
    public string? Unavailable { get; init; }
}

/// <param name="Name">The option's name without dashes.</param>
/// <param name="Label">Its label in the console.</param>
/// <param name="Placeholder">Names its value in the help, such as <c>ID</c>. Null for a flag, whose value is <c>true</c>.</param>
public sealed record ScenarioOption(string Name, string Label, string Description, string? Placeholder)
{
    /// <summary>Gets whether it is required. On the command line, it is then a positional argument.</summary>
    public bool Required { get; init; }

    /// <summary>Gets values to offer. Other values are allowed.</summary>
    public IReadOnlyList<string> Suggestions
    {
        get;
        init => field = value ?? [];
    } = [];
}
