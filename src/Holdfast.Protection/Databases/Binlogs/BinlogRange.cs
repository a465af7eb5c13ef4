namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Stored bytes of one binary log file. Both ends are between transactions.</summary>
internal sealed record BinlogRange(BinlogPosition Start, long To)
{
    /// <summary>Gets where the previous file ended, if this range starts a file that is known to follow it.</summary>
    public BinlogPosition? After { get; init; }

    /// <summary>Gets whether the server may have committed changes before this file that are in no log.</summary>
    public bool FollowsInterruption { get; init; }

    /// <summary>Gets whether it ends with the server's rotate or stop event.</summary>
    public bool IsClosed { get; init; }

    public BinlogPosition End => Start with { Offset = To };

    /// <summary>The name in a snapshot of the part of this file that begins at an offset.</summary>
    public string SliceName(long offset) => $"{Start.File}.{Start.Id}.{offset:D12}";

    public static BinlogRange? TryParse(string text) =>
        text.Split('/', 6) is [var file, var id, var from, var to, var flags, var after]
        && BinlogPosition.ParseOffset(from) is { } start
        && BinlogPosition.ParseOffset(to) is { } end
        && start < end
            ? new(new(file, id, start), end)
            {
                After = BinlogPosition.TryParse(after),
                FollowsInterruption = flags.Contains('i'),
                IsClosed = flags.Contains('c'),
            }
            : null;

    public string Format() =>
        $"{Start.Format()}/{To}/{(FollowsInterruption ? "i" : "")}{(IsClosed ? "c" : "")}/{After?.Format()}";
}
