using System.Text.Json;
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
                let file = Path.Join(directory, RecordName)
                where File.Exists(file)
                let standIn = VersionedJson.Read(
                    File.ReadAllBytes(file),
                    StandIn.CurrentVersion,
                    StorageJson.Default.StandIn
                )
                select standIn with
                {
                    IsDiscarded = !HasRecovery(standIn.StateDirectory),
                },
            ]
        );

    /// <summary>Whether a LUN or virtual machine has been started with this state directory, and not discarded.</summary>
    public static bool HasRecovery(string stateDirectory) => File.Exists(Path.Join(stateDirectory, "recovery.json"));

    /// <summary>Saves the record, and generates the CHAP secret if there is none.</summary>
    public static void Create(StandIn standIn) => Access(standIn.Directory, () =>
        {
            ApplianceSecrets.CreateDirectory(Path.GetDirectoryName(standIn.Directory)!);
            ApplianceSecrets.CreateDirectory(standIn.Directory);
            if (!File.Exists(standIn.SecretFile))
                ApplianceSecrets.Write(standIn.SecretFile, ApplianceSecrets.Generate());
            var json = JsonSerializer.Serialize(standIn, StorageJson.Default.StandIn);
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
