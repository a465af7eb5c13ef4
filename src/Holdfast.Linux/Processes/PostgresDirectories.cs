namespace Holdfast.Linux.Processes;

/// <summary>Where distributions install PostgreSQL's programs.</summary>
public static class PostgresDirectories
{
    private const int HighestMajor = 40;
    private const string FromSource = "/usr/local/pgsql/bin";

    /// <summary>The directories of a major version, followed by the default of a build from source.</summary>
    public static string[] Of(string major) => [.. Packaged(major), FromSource];

    /// <summary>The directories of all major versions, newest first.</summary>
    public static IEnumerable<string> NewestFirst() =>
        Enumerable.Range(1, HighestMajor).Reverse().SelectMany(major => Packaged($"{major}")).Append(FromSource);

    /// <summary>The first of the directories that has a server; null if none has.</summary>
    public static string? FirstInstalled(IEnumerable<string> directories) =>
        directories.FirstOrDefault(directory => File.Exists($"{directory}/postgres"));

    private static string[] Packaged(string major) =>
        [
            $"/usr/lib/postgresql/{major}/bin",
            $"/usr/pgsql-{major}/bin",
            $"/usr/lib/postgresql{major}/bin",
            $"/opt/postgresql/{major}/bin",
        ];
}
