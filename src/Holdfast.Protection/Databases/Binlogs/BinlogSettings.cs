namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>What a log backup must know about a server, also after it has stopped.</summary>
/// <param name="BaseName">The log's path without the number. It is relative if it is in the data directory.</param>
/// <param name="IsDurable">Whether each commit is synced to both the log and the data.</param>
internal sealed record BinlogSettings(string BaseName, bool IsDurable)
{
    public static BinlogSettings Of(DatabaseFacts facts) =>
        new(facts.Detail(BinlogFacts.BaseName) ?? "", facts.Detail(BinlogFacts.Durable) == "on");

    public KeyValuePair<string, string>[] Format() =>
        [new(BinlogFacts.BaseName, BaseName), new(BinlogFacts.Durable, IsDurable ? "on" : "off")];
}
