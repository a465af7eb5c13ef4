namespace Holdfast.Contracts.Helpers.Volumes;

/// <summary>The files through which the agent and a volume's two processes talk. Only root can reach them.</summary>
public sealed record VolumeFiles(string RunDirectory, string Volume)
{
    /// <summary>The argument of <c>holdfast volume-worker</c> that serves the attached disk.</summary>
    public const string Server = "server";

    /// <summary>The one that mounts the volume.</summary>
    public const string Mount = "mount";

    public string Directory => DirectoryIn(RunDirectory);

    /// <summary>Gets the <see cref="VolumeConfig"/>, which the agent replaces atomically.</summary>
    public string Config => Path.Combine(Directory, $"{Volume}.json");

    /// <summary>Gets the <see cref="MountReport"/>, which the mount replaces atomically.</summary>
    public string Report => Path.Combine(Directory, $"{Volume}.mount-report");

    /// <summary>Gets where the server listens for this node's mount.</summary>
    public string Socket => Path.Combine(Directory, $"{Volume}.sock");

    public static string DirectoryIn(string runDirectory) => Path.Combine(runDirectory, "volumes");

    /// <summary>The file that the server or the mount creates when it works.</summary>
    public string ReadyMarker(string worker) => Path.Combine(Directory, $"{Volume}.{worker}-ready");

    public void CreateDirectory() =>
        System.IO.Directory.CreateDirectory(
            Directory,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
}
