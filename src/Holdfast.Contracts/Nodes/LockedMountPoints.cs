namespace Holdfast.Contracts.Nodes;

/// <summary>The file in which an agent lists the mount points of the disks that its node may mount (ADR 188).</summary>
public static class LockedMountPoints
{
    public const string Header = "version 1";

    public static string PathIn(string stateDirectory) => Path.Join(stateDirectory, "locked-mount-points");

    public static List<string> Read(string stateDirectory) =>
        PathIn(stateDirectory) is var file && File.Exists(file) && File.ReadAllLines(file) is [Header, .. var paths]
            ? [.. paths]
            : [];
}
