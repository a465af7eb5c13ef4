namespace Holdfast.Volumes;

/// <param name="Name">The source in the mount table: letters, digits and <c>-_.:</c> only.</param>
public sealed record VolumeClientOptions(string Name, Action<string> Log)
{
    /// <summary>Gets how long I/O waits for a server. After that it fails with EIO until a server is back.</summary>
    public TimeSpan OwnerTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Gets the time without any answer after which a connection or an attempt is given up.</summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets how many files and names the mount caches before it returns all delegations.</summary>
    internal int MaxCacheWeight { get; init; } = 60_000;

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
