using System.Text.RegularExpressions;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;

namespace Holdfast.Contracts.Jobs;

/// <summary>The key <c>sql-server</c>: a database that SQL Server backs up into a staging directory.</summary>
/// <param name="LoginFile">Has a login and its password on two lines. Null for integrated authentication.</param>
public sealed partial record SqlServerSource(
    string Directory,
    string Database,
    string Instance,
    string? LoginFile,
    TimeSpan FullEvery,
    TimeSpan DifferentialEvery
)
{
    public const string Key = "sql-server";
    public const string FleetKind = "sqlserver";
    public const int SinceFormat = 4;

    private static readonly string[] Keys = ["database", "instance", "login-file", "full-every", "differential-every"];

    /// <summary>Reads the settings. The result is usable only if nothing was reported.</summary>
    /// <param name="paths">What the item or job backs up.</param>
    /// <param name="mayOmitFiles">Whether it has exclusions or accepts an empty source.</param>
    /// <param name="report">Gets a key and its problem.</param>
    public static SqlServerSource Read(
        IReadOnlyDictionary<string, string> settings,
        IReadOnlyList<string> paths,
        bool mayOmitFiles,
        Action<string, string> report
    )
    {
        foreach (var key in settings.Keys.Except(Keys))
            report($"{Key}.{key}", NearestName.Sentence("key", key, Keys));
        var source = new SqlServerSource(
            paths is [{ } only] ? only : "",
            settings.GetValueOrDefault("database") ?? "",
            settings.GetValueOrDefault("instance") ?? "localhost",
            settings.GetValueOrDefault("login-file"),
            Interval("full-every", "7d"),
            Interval("differential-every", "1d")
        );
        if (!IsAscii(source.Directory, 180))
            report(Key, "needs exactly one staging directory, with a path of at most 180 ASCII characters.");
        if (mayOmitFiles)
            report(Key, "cannot be combined with exclusions or allow-empty, because a restore needs every file.");
        if (!IsAscii(source.Database, 128))
            report($"{Key}.database", "must be the name of one database, in at most 128 ASCII characters.");
        if (!InstanceName().IsMatch(source.Instance))
            report($"{Key}.instance", @"must be local, such as localhost, 'localhost,1433' or '.\SQLEXPRESS'.");
        if (source.LoginFile is { } file && (file is not (['/', ..] or [_, ':', ..]) || file.Any(char.IsControl)))
            report($"{Key}.login-file", "must be an absolute path.");
        return source;

        TimeSpan Interval(string key, string fallback)
        {
            var text = settings.GetValueOrDefault(key) ?? fallback;
            if (!Durations.TryParse(text, out var span) || span.TotalSeconds < 1 || span.TotalDays > 366)
                report($"{Key}.{key}", $"is '{text}'; it must be a duration from 1s to 366d.");
            return span;
        }
    }

    // The variants of sqlcmd have no common option for the encoding of their input and output.
    private static bool IsAscii(string text, int limit) =>
        text.Length > 0 && text.Length <= limit && text.All(letter => letter is >= ' ' and <= '~');

    // A remote server would truncate its log into files that no snapshot gets.
    [GeneratedRegex(@"^(localhost|127\.0\.0\.1|\.)(\\[A-Za-z0-9_$]+|,[0-9]+)?\z")]
    private static partial Regex InstanceName();
}
