using System.Text.Json;

namespace Holdfast.Contracts.Helpers.Volumes;

/// <summary>What a volume's mount tells its node's agent, through a file.</summary>
/// <param name="Heartbeat">A number that changes about every second.</param>
/// <param name="FenceRevision">The highest <see cref="VolumeConfig.FenceRevision"/> that a server has applied.</param>
/// <param name="Problem">Why I/O is not served; null if it is.</param>
/// <param name="IsWaiting">Whether I/O waits for a server, and does not fail.</param>
public sealed record MountReport(long Heartbeat, long FenceRevision, string? Problem, bool IsWaiting)
{
    /// <summary>Returns null if no mount has reported.</summary>
    public static MountReport? Read(VolumeFiles files)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(files.Report), VolumeConfigJson.Default.MountReport);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void Write(VolumeFiles files)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, VolumeConfigJson.Default.MountReport);
        File.WriteAllBytes($"{files.Report}.new", json);
        File.Move($"{files.Report}.new", files.Report, overwrite: true);
    }
}
