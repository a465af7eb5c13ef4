using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Finds text for people in PostgreSQL's log. No decision depends on it.</summary>
internal static partial class ServerLog
{
    private const int TailBytes = 16 << 10;
    private const int MaxLength = 400;

    /// <summary>The last errors after <paramref name="offset"/>, or else the last line.</summary>
    public static string LastError(string file, long offset)
    {
        string tail;
        try
        {
            using var log = File.OpenHandle(file, share: FileShare.ReadWrite | FileShare.Delete);
            var length = RandomAccess.GetLength(log);
            var buffer = new byte[TailBytes];
            var start = Math.Max(offset <= length ? offset : 0, length - TailBytes);
            tail = Encoding.UTF8.GetString(buffer, 0, RandomAccess.Read(log, buffer, start));
        }
        catch (IOException unreadable)
        {
            return unreadable.Message;
        }

        var errors = tail.Split('\n').Where(line => Error().IsMatch(line)).Select(Message).Reverse().Distinct();
        var text = string.Join("; ", errors.Take(2).Reverse());
        return text.Length == 0 ? ResourceFailure.LastLine(tail) : text[..Math.Min(text.Length, MaxLength)];
    }

    /// <summary>A log line without its prefix and severity.</summary>
    public static string Message(string line) => Prefix().Replace(line, "");

    // Refused connections, also the agent's own to a starting server, explain nothing.
    [GeneratedRegex(
        @"(FATAL|PANIC):  (?!the database system is|no pg_hba\.conf entry|password authentication failed)|terminated by signal|could not bind"
    )]
    private static partial Regex Error();

    [GeneratedRegex(@"^.*?\b(LOG|FATAL|PANIC):  ")]
    private static partial Regex Prefix();
}
