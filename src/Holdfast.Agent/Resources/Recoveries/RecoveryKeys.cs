using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Agent.Resources.Recoveries;

/// <summary>The keys that recovery resources share.</summary>
internal static class RecoveryKeys
{
    public static RecoveryKey ImageFormat { get; } =
        RecoveryKey.Choice(
            "image-format",
            "The format of the image, if its backup recorded none.",
            [.. ImageFormats.All]
        ) with
        {
            SinceFormat = InsideOptions.SinceFormat,
        };

    public static RecoveryKey SectorSize { get; } =
        RecoveryKey.Choice(
            "sector-size",
            "The sector size of the image, if its backup recorded none.",
            [.. ImageFormats.SectorSizes]
        ) with
        {
            SinceFormat = InsideOptions.SinceFormat,
        };

    public static RecoveryKey State { get; } =
        RecoveryKey.Directory(
            "state",
            "The state directory. It must be on a disk in depends-on, unless the role has one possible owner."
        ) with
        {
            IsRequired = true,
        };

    public static RecoveryKey Vault { get; } =
        new("vault", $"The vault: {VaultPlace.Forms}. A server's login is the one saved for it.");

    public static RecoveryKey PasswordFile { get; } =
        RecoveryKey.File(
            "password-file",
            "The vault's password file, on the role's disk or on every node, or sealed:ID."
        ) with
        {
            AcceptsSealedPassword = true,
        };

    /// <summary>Gets the keys that narrow what <c>latest</c> means.</summary>
    public static IReadOnlyList<RecoveryKey> Filters { get; } =
    [
        new("host", "Choose latest among the snapshots of this host.") { SelectsData = true },
        new("path", "Choose latest among the snapshots that have this path.") { SelectsData = true },
        new("tags", "Choose latest among the snapshots that have one of these tags.")
        {
            Option = "--tag",
            Shape = PropertyShape.Phrases,
            SelectsData = true,
        },
        new("volume", "Choose latest among the snapshots of this volume.") { SelectsData = true },
    ];

    public static IReadOnlyList<RecoveryKey> Common { get; } =
    [
        Vault,
        PasswordFile,
        RecoveryKey.File("cacert", "A PEM file with the vault server's certificate authority."),
        .. Filters,
    ];
}
