using Holdfast.Agent.Logs;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Logs;

namespace Holdfast.Agent.LogQueries;

/// <summary>A file in the log directory: <c>ROLE[@NODE].SOURCE.log</c>, <c>JOB.log</c>, or one of the node's own.</summary>
/// <param name="Role">Null for the node's own.</param>
internal sealed record LogFile(string Name, string? Role, string Source, bool IsStamped)
{
    /// <param name="hasJobNamedEtcd">Such a job shares its file with etcd.</param>
    public static LogFile Parse(string name, bool hasJobNamedEtcd = false)
    {
        var parts = Path.GetFileNameWithoutExtension(name).Split('.', 2);
        if (!RoleName.IsValid(parts[0]) || (parts is ["etcd"] && !hasJobNamedEtcd))
            return new(name, null, parts[0], IsStamped: false);
        var role = new RoleName(parts[0]).Role.Value;
        return parts is [_, var source]
            ? new(name, role, source, source.EndsWith(CommandOutput.Suffix, StringComparison.Ordinal))
            : new(name, role, "job", IsStamped: true);
    }

    /// <summary>Reads the newest matching lines, masked.</summary>
    public LogExcerpt Read(LogKeeper keeper, string node, LogQuery query, LogMask mask)
    {
        var bootKey = $"{node}/boot";
        var hasRebooted = query.After?.GetValueOrDefault(bootKey) != keeper.Boot;
        var excerpt = keeper.Read(Name, (path, index) => Read(path, index, node, query, mask, hasRebooted));
        return excerpt with
        {
            Lines = [.. excerpt.Lines.Select(mask.Apply)],
            Positions = excerpt.Positions.Add(bootKey, keeper.Boot),
        };
    }

    private LogExcerpt Read(string path, LogIndex index, string node, LogQuery query, LogMask mask, bool hasRebooted)
    {
        var key = $"{node}/{Name}";
        var after = query.After?.GetValueOrDefault(key) - index.Removed;

        // A power cut can take lines that the follower has, and new lines then get their positions.
        var bootOffset = index.BootPosition - index.Removed;
        if (after > (hasRebooted ? bootOffset : index.Length))
            after = bootOffset;
        var position = index.Length;
        var (lines, truncated) = query.Take(
            NewestFirst().TakeWhile(line => !(line.At < query.Since)).Where(query.Matches)
        );
        var wasRotatedAway = after < 0 && query.After!.ContainsKey(key);
        return LogExcerpt.Of((lines, truncated || wasRotatedAway), key, index.Removed + position);

        IEnumerable<LogLine> NewestFirst()
        {
            var next = DateTimeOffset.MaxValue;
            foreach (var (start, end, raw, isEnded) in ReverseLines.Read(path, index.Length))
            {
                // A follower gets whole lines only: a secret that arrives in two parts would not be recognized.
                if (!isEnded)
                    position = start;
                if (end <= after)
                    break;

                // After a power cut, a file system may have kept the length of a write, but zeros for its content.
                var text = raw.TrimStart('\0');
                if (!isEnded && (after is not null || text.Length == 0))
                    continue;

                var stamped = IsStamped ? StampedLine.TryParse(text) : null;
                var (at, isEstimate) = stamped is { } own ? (own.At, false) : index.TimeOf(end);
                next = at < next ? at : next; // The file's order holds even if the clock was set back.
                var shown = stamped?.Text ?? text;
                yield return new(
                    next,
                    node,
                    Source,
                    isEnded ? shown : mask.HideUnfinished(shown),
                    stamped?.Run,
                    isEstimate
                );
            }
        }
    }
}
