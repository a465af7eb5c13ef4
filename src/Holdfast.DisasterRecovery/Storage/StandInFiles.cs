using System.Text.Json;
using Holdfast.Blocks.Overlays;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Files;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The directories of an appliance's recovered volumes.</summary>
internal static class StandInFiles
{
    private const string RecordName = "volume.json";

    public static List<StandIn> List(Appliance appliance) =>
        Access<List<StandIn>>(appliance.Volumes, () =>
            [
                .. from directory in Directory.Exists(appliance.Volumes)
                    ? Directory.GetDirectories(appliance.Volumes)
                    : []
                where File.Exists(Path.Join(directory, RecordName))
                select Read(directory),
            ]
        );

    /// <summary>Returns the volume whose LUN is this recovery; null if it is any other recovery.</summary>
    public static StandIn? FindServedBy(string recovery, string stateDirectory) =>
        Path.GetDirectoryName(stateDirectory) is { } directory
        && recovery == $"{Path.GetFileName(directory)}.lun"
        && File.Exists(Path.Join(directory, RecordName))
            ? Access(directory, () => Read(directory))
            : null;

    /// <summary>Whether a LUN or virtual machine has been started with this state directory, and not discarded.</summary>
    public static bool HasRecovery(string stateDirectory) => File.Exists(Path.Join(stateDirectory, "recovery.json"));

    /// <summary>Saves the record, and generates the CHAP secret if there is none.</summary>
    public static void Create(StandIn standIn) => Access(standIn.Directory, () =>
        {
            ApplianceSecrets.CreateDirectory(Path.GetDirectoryName(standIn.Directory)!);
            ApplianceSecrets.CreateDirectory(standIn.Directory);
            if (!File.Exists(standIn.SecretFile))
                ApplianceSecrets.Write(standIn.SecretFile, ApplianceSecrets.Generate());
            var json = JsonSerializer.Serialize(standIn with { IsResumed = false }, StorageJson.Default.StandIn);
            ApplianceSecrets.Write(Path.Join(standIn.Directory, RecordName), json);
            return true;
        });

    public static string ReadSecret(string file) =>
        Access(file, () =>
            Path.IsPathRooted(file)
                ? File.ReadAllText(file).TrimEnd('\r', '\n')
                : throw new IOException("Only the cluster's nodes can read a sealed secret.")
        );

    public static void Delete(string directory) => Access(directory, () =>
        {
            if (Directory.Exists(directory))
                Directory.Delete(directory, recursive: true);
            DurableFolder.Sync(Path.GetDirectoryName(directory)!);
            return true;
        });

    private static StandIn Read(string directory)
    {
        var json = File.ReadAllBytes(Path.Join(directory, RecordName));
        var standIn = VersionedJson.Read(json, StandIn.CurrentVersion, StorageJson.Default.StandIn);
        var moved = new MovedDisk(standIn.StateDirectory, disk: 0);
        return standIn with
        {
            IsDiscarded = !HasRecovery(standIn.StateDirectory),
            HasTemporaryVault = Directory.Exists(standIn.ImageVault),
            KeptSince = moved.OverlayTime,
            IsKeptWhole = moved.IsOverlayCurrent,
        };
    }

    /// <summary>Reports a failure to use a file of the appliance as <c>recover.appliance-file</c>.</summary>
    public static T Access<T>(string path, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.appliance-file",
                $"{path} cannot be used: {error.Message}",
                "Run the command as root, and check the path and its free space.",
                error
            );
        }
    }
}
