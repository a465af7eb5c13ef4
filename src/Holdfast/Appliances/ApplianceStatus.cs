using System.Text.Json.Serialization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Cli.Appliances;

/// <summary>What <c>appliance init</c> and <c>appliance status</c> report.</summary>
/// <param name="VaultServer">The state of the role that serves the vaults.</param>
/// <param name="Warnings">What would stop a backup or a recovery, each with its remedy.</param>
internal sealed record ApplianceStatus(
    string Address,
    string Console,
    string Directory,
    long FreeBytes,
    string VaultServer,
    string CertificateFile,
    IReadOnlyList<ApplianceVaultStatus> Vaults,
    IReadOnlyList<string> Warnings
)
{
    private static readonly Prerequisite[] Programs =
    [
        new("qemu-storage-daemon", "qemu-system-common", "serving snapshots over iSCSI", Need.ForSome),
        new("qemu-img", "qemu-utils", "overlays", Need.ForSome),
        new("qemu-system-x86_64", "qemu-system-x86", "virtual machines", Need.ForSome),
        new("iscsiadm", "open-iscsi", "a failback to an iSCSI LUN", Need.ForSome),
    ];

    /// <summary>Gets the password of the console's first user, if that was just created.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OneTimePassword { get; init; }

    public static async Task<ApplianceStatus> ReadAsync(
        Invocation run,
        Appliance appliance,
        CancellationToken cancellationToken
    )
    {
        var cluster = await run.Agent.CallAsync(ClusterApi.Get, cancellationToken);
        var jobs = await run.Agent.CallAsync(JobApi.List, cancellationToken);
        var server = cluster.Roles.First(role => role.Name == Appliance.VaultRole);
        List<ApplianceVaultStatus> vaults =
        [
            .. from vault in await run.Agent.CallAsync(VaultApi.List, cancellationToken)
            where vault.Location == appliance.VaultOf(vault.Name)
            let files = SnapshotFilesOf(vault.Location)
            select new ApplianceVaultStatus(
                vault.Name,
                appliance.UrlOf(vault.Name),
                vault.PasswordFile,
                appliance.LoginFileOf(vault.Name),
                files.Length,
                files.Max(file => (DateTimeOffset?)file.LastWriteTimeUtc),
                jobs.FirstOrDefault(job => job.Name == Appliance.RetentionJobOf(vault.Name))?.Name
            ),
        ];
        List<string> warnings =
        [
            .. Prerequisites
                .Missing(run.Surroundings.Environment, Programs)
                .Select(one => $"{one.Name} is missing, for {one.For}. {Prerequisites.InstallHint([one])}"),
        ];
        if (server.State != "online")
            warnings.Add($"The vault server is {server.State}. See 'holdfast role explain {server.Name}'.");
        if (Kvm.FindObstacle() is { } obstacle)
            warnings.Add($"Virtual machines would be emulated and slow: {obstacle}.");
        return new(
            appliance.Address,
            cluster.SingleNode ? $"http://{DoorAddress.Local}" : DoorAddress.Of(appliance.Address),
            appliance.Directory,
            System.IO.Directory.Exists(appliance.Directory) ? new DriveInfo(appliance.Directory).AvailableFreeSpace : 0,
            server.State,
            appliance.CertificateFile,
            vaults,
            warnings
        );
    }

    // The catalogue is refreshed only daily for backups that other machines make.
    private static FileInfo[] SnapshotFilesOf(string vault) =>
        new DirectoryInfo(Path.Join(vault, "snapshots")) is { Exists: true } directory
            ? [.. directory.EnumerateFiles().Where(file => file.Name.All(char.IsAsciiHexDigitLower))]
            : [];
}

/// <param name="Url">Where the cluster's nodes reach it.</param>
/// <param name="Snapshots">The number of snapshot files, including those in the trash.</param>
/// <param name="LastWritten">When the newest snapshot file was written.</param>
/// <param name="RetentionJob">Null if all snapshots are kept.</param>
internal sealed record ApplianceVaultStatus(
    string Cluster,
    string Url,
    string PasswordFile,
    string LoginFile,
    int Snapshots,
    DateTimeOffset? LastWritten,
    string? RetentionJob
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ApplianceStatus))]
internal sealed partial class ApplianceJson : JsonSerializerContext;
