namespace Holdfast.Contracts.Nodes;

/// <summary>The subdirectories of a directory on a machine.</summary>
/// <param name="Truncated">Whether there are more than <see cref="Limit"/>, so that some are not listed.</param>
/// <param name="HasFiles">Whether it also contains anything that is not a directory.</param>
public sealed record DirectoryListing(
    string Path,
    IReadOnlyList<string> Directories,
    bool Truncated,
    bool HasFiles = false
)
{
    public const int Limit = 1000;
}

/// <summary>A database server that runs on a machine.</summary>
/// <param name="Engine">postgresql, mariadb or mysql.</param>
/// <param name="Data">Its data directory, as the machine sees it.</param>
/// <param name="Container">The name of its container, if it runs in one.</param>
/// <param name="InRole">True for a MySQL that a role runs. Other servers of roles are not listed.</param>
public sealed record RunningDatabase(string Engine, string Data, string? Container = null, bool? InRole = null);
