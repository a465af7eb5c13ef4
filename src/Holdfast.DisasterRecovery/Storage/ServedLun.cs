using Holdfast.Contracts.Formatting;
using Holdfast.Linux.Iscsi;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The LUN of an <c>iscsi-target</c> role that a recovery declares. Pure.</summary>
internal static class ServedLun
{
    public static IscsiLun At(string address, int port, string role) =>
        new(address, port, $"iqn.2026-01.invalid.holdfast:{role}", 0);

    /// <summary>The resource without its data. It writes through, so initiators continue after its crash.</summary>
    public static YamlMap Declare(IscsiLun lun, string secretFile, string stateDirectory) =>
        new YamlMap()
            .Add("type", "iscsi-target")
            .Add("address", lun.Host)
            .Add("port", $"{lun.Port}")
            .Add("iqn", lun.Target)
            .Add("chap-user", StandIn.ChapUser)
            .Add("chap-secret-file", secretFile)
            .Add("state", stateDirectory);
}
