using System.Collections.Immutable;

namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>A policy as its administrator means it.</summary>
/// <param name="Id">Its first name.</param>
internal sealed record Intent(string Id, ImmutableList<Source> Sources, ImmutableList<string> Vaults, Schedule Schedule)
{
    public string Name { get; init; } = Id;

    public Keep Keep { get; init; } = Keep.All;

    public bool IsSuspended { get; init; }

    /// <summary>Gets whether it saves its database's log, which goes to the first vault.</summary>
    public bool SavesLog { get; init; }

    public bool StatesRpo { get; init; }

    /// <summary>Gets the undo period that it states. Its copy states none.</summary>
    public int? UndoDays { get; init; }

    /// <summary>Gets the vault that gets copies from its first one, with what it keeps there.</summary>
    public (string Vault, Keep Keep)? Copy { get; init; }

    public IEnumerable<string> AllVaults => Copy is var (vault, _) ? Vaults.Add(vault) : Vaults;

    /// <summary>Gets the stated RPO, or else the longest one that the schedule can imply.</summary>
    public TimeSpan Rpo => TimeSpan.FromDays(Schedule.Days * (StatesRpo ? 1 : 2)) + TimeSpan.FromHours(12);

    public override string ToString() =>
        $"{Name} ({string.Join('+', Sources)}{(SavesLog ? " with log" : "")} to {string.Join('+', Vaults)}, "
        + $"{Schedule.Name}, keep {Keep}{(IsSuspended ? ", suspended" : "")}{(StatesRpo ? "" : ", no RPO")}"
        + $"{(Copy is var (vault, keep) ? $", copy to {vault} keep {keep}" : "")})";

    public int UndoDaysIn(string vault) => (Copy?.Vault == vault ? null : UndoDays) ?? 7;

    public Keep KeepIn(string vault) => Copy is var (other, keep) && other == vault ? keep : Keep;
}
