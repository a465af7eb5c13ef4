namespace Holdfast.Linux.Databases;

/// <summary>A running database server.</summary>
/// <param name="Engine">One of the names in <see cref="DataDirectories"/>.</param>
/// <param name="Data">Its data directory, as the host sees it.</param>
/// <param name="Pid">The ID of its main process, as the host sees it.</param>
public sealed record DatabaseProcess(string Engine, string Data, int Pid)
{
    /// <summary>Gets the name of its container; null if it has the host's root file system.</summary>
    public string? Container { get; init; }

    /// <summary>Gets its data directory as the server sees it.</summary>
    public string DataInside { get; init; } = Data;

    /// <summary>Gets whether it has the host's root file system but another PID namespace, as under a leash.</summary>
    public bool IsInRole { get; init; }
}
