using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>A snapshot of a database, or of its log.</summary>
public sealed record DatabaseSnapshot(Snapshot Snapshot, DatabaseFacts Facts)
{
    /// <summary>Gets whether a database can be restored from it; else it is a piece of log.</summary>
    public bool IsBase => Facts.Type != DatabaseBackupType.Log;

    /// <summary>Gets the time up to which it holds commits; null if its facts do not say.</summary>
    public DateTimeOffset? DataTime =>
        FactTime.TryParse(Facts.Detail(TimeFact(IsBase)), out var time) ? time : null;

    /// <summary>Gets the last part of a merged snapshot that a restore may use; null for all of it.</summary>
    public MergedPart? EndsWith { get; init; }

    /// <summary>Gets the rules of its engine's log; null for an engine of a later version.</summary>
    public ILogRules? LogRules => DatabaseEngines.LogRulesOf(Facts.Engine);

    /// <summary>The fact that <see cref="DataTime"/> reads.</summary>
    internal static KeyValuePair<string, string> FormatDataTime(bool isBase, DateTimeOffset time) =>
        new(TimeFact(isBase), FactTime.Format(time));

    private static string TimeFact(bool isBase) => isBase ? "stop-time" : "until";
}
