using System.Globalization;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Nodes;

/// <summary>The database to restore and its recovery target: at most one of <paramref name="Time"/>, <paramref name="Lsn"/>, <paramref name="Transaction"/> and
/// <paramref name="Immediate"/>; omit all for the latest state.</summary>
/// <param name="Name">The server's name in the vault.</param>
/// <param name="Id">Its system identifier, if several databases share the name.</param>
/// <param name="Time">Recover to this time.</param>
/// <param name="Lsn">Recover to a WAL position (LSN), such as <c>16/B374D848</c>.</param>
/// <param name="Transaction">Recover up to and including this transaction.</param>
/// <param name="Immediate">Recover only to the end of the base backup.</param>
/// <param name="Timeline">The timeline to follow; required when timelines have diverged.</param>
/// <param name="Base">The base backup to start from; null for the newest before the target.</param>
/// <param name="Only">The database to dump; null to restore the whole data directory.</param>
/// <param name="Tables">The tables to dump; empty for all.</param>
/// <param name="ReplaceSource">Whether the restored server replaces the source and continues its backups. By default it is an isolated copy.</param>
/// <param name="UntilSnapshot">Ignore the backups after this one. Needed when two servers wrote the same timeline.</param>
/// <param name="Gtid">Instead of another target: recover MariaDB or MySQL up to and including this GTID.</param>
/// <param name="SkipGtids">MariaDB or MySQL transactions to skip, each as a GTID or as <c>FILE:OFFSET</c>.</param>
/// <param name="SkipTables">MariaDB or MySQL tables whose changes are skipped, each as <c>DATABASE.TABLE</c>.</param>
/// <param name="ServerOptions">Further options of the MariaDB or MySQL server that replays the log.</param>
public sealed record DatabaseWanted(
    string Name,
    string? Id = null,
    DateTimeOffset? Time = null,
    string? Lsn = null,
    ulong? Transaction = null,
    bool Immediate = false,
    uint? Timeline = null,
    string? Base = null,
    string? Only = null,
    IReadOnlyList<string>? Tables = null,
    bool ReplaceSource = false,
    string? UntilSnapshot = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Gtid = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? SkipGtids = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? SkipTables = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? ServerOptions = null
)
{
    /// <summary>The record format from which every node knows how to skip changes and take server options.</summary>
    public const int ReplayFormat = 5;

    /// <summary>Gets whether a target time follows the timeline that was in service then, not the one named.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FollowsTime { get; init; }

    /// <summary>Gets whether rows may be replayed from statements, whose result can differ from the source's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptStatements { get; init; }

    public bool ChangesReplay() => new[] { SkipGtids, SkipTables, ServerOptions }.Any(list => list is { Count: > 0 });

    /// <summary>The product's own command that restores it, but for how its vault is opened and for <see cref="Names"/>, which come after it.</summary>
    /// <param name="target">The folder, or of a dump the file, that it becomes.</param>
    public IReadOnlyList<string> Command(string target) =>
        [
            "database",
            .. Only is null ? (string[])["restore", "--target", target] : ["dump", "--output", target],
            .. Given("--id", Id),
            .. Given("--target-time", Time?.ToString("O", CultureInfo.InvariantCulture)),
            .. Given("--target-lsn", Lsn),
            .. Given("--target-xid", Transaction?.ToString(CultureInfo.InvariantCulture)),
            .. Given("--target-gtid", Gtid),
            .. Immediate ? (string[])["--immediate"] : [],
            .. Given("--timeline", Timeline?.ToString(CultureInfo.InvariantCulture)),
            .. Given("--base", Base),
            .. (Tables ?? []).SelectMany(table => Given("--table", table)),
            .. ReplaceSource ? (string[])["--replace-source"] : [],
            .. Given("--until-snapshot", UntilSnapshot),
            .. (SkipGtids ?? []).SelectMany(gtid => Given("--skip-gtid", gtid)),
            .. (SkipTables ?? []).SelectMany(table => Given("--skip-table", table)),
            .. (ServerOptions ?? []).SelectMany(option => Given("--server-option", option)),
            .. AcceptStatements ? (string[])["--accept-statements"] : [],
        ];

    /// <summary>The end of that command.</summary>
    public IReadOnlyList<string> Names() => Only is null ? ["--", Name] : ["--", Name, Only];

    /// <summary>Why it cannot be meant, as a field and a sentence; null when it can.</summary>
    public (string Field, string Reason)? WhyNot() =>
        string.IsNullOrEmpty(Name) ? ("name", "is missing.")
        : new object?[] { Time, Lsn, Transaction, Gtid }.Count(target => target is not null) + (Immediate ? 1 : 0) > 1
            ? ("time", "conflicts with another target: set only one of time, lsn, transaction, gtid and immediate.")
        : Only is { Length: 0 } ? ("only", "is empty: name a database, or omit it to restore the whole server.")
        : Only is null && Tables is { Count: > 0 }
            ? ("tables", "needs the field only, which names the database to dump.")
        : Only is not null && ReplaceSource ? ("replaceSource", "does not apply to a dump.")
        : null;

    // As one word: what begins with a dash is still the value.
    private static string[] Given(string option, string? value) => value is null ? [] : [$"{option}={value}"];
}
