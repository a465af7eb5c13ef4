using System.Globalization;
using Holdfast.Agent.Resources.Drbd.Evidence;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Changes the metadata of a copy that is not attached.</summary>
internal sealed class DrbdMetadata(DrbdModule module, int minor, DiskReplica copy)
{
    private string MovedNote => Path.Join(module.StateDirectory, $"drbd-moved-{copy.Id}");

    public async Task CreateAsync(CancellationToken stop)
    {
        await RunAsync(["create-md", "--force"], stop);
        await RunAsync(["write-dev-uuid", copy.Id], stop);
    }

    /// <summary>Gives the copy one generation and no history.</summary>
    /// <param name="isConsistent">Null to leave that as it is.</param>
    public async Task SetGenerationAsync(string generation, bool? isConsistent, CancellationToken stop)
    {
        // After the four UUIDs: consistent, was up to date, primary, connected, full sync, peer outdated, crashed.
        var flag = isConsistent switch
        {
            true => "1",
            false => "0",
            null => "",
        };
        await PrepareAsync(stop);
        await RunAsync(["set-gi", $"{generation}:0:0:0:{flag}:{flag}:0:0:0:0:0", "--force"], stop);
    }

    public Task ForgetAsync(bool invalidate, CancellationToken stop) =>
        SetGenerationAsync($"{DrbdSuperblock.NoGeneration:X}", invalidate ? false : null, stop);

    /// <summary>Makes the metadata ready to be attached, also after a crash or on a device that was enlarged.</summary>
    public async Task PrepareAsync(CancellationToken stop)
    {
        // drbdmeta shifts the bitmap when it moves it, so every block is marked. The note outlasts a crash in between.
        if (CopyReader.FindMetadata(copy, minor) is { IsMisplaced: true })
        {
            DurableFile.Write(MovedNote, "1\n"u8.ToArray(), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            await RunAsync(["check-resize"], stop);
        }

        await RunAsync(["apply-al"], stop);
        if (!File.Exists(MovedNote))
            return;
        await RunAsync(["set-gi", "::::::::1", "--force"], stop);
        File.Delete(MovedNote);
    }

    private Task<string> RunAsync(string[] arguments, CancellationToken stop)
    {
        string[] place = copy.Metadata is null ? [copy.Device, "internal"] : [copy.Metadata, "flex-external"];
        string[] command = ["drbdmeta", minor.ToString(CultureInfo.InvariantCulture), "v08", .. place, .. arguments];

        // These two write the whole bitmap.
        return arguments[0] is "create-md" or "check-resize"
            ? module.RunWithoutLimitAsync(command, stop)
            : module.RunAsync(command, stop);
    }
}
