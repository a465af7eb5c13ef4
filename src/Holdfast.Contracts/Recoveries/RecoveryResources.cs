namespace Holdfast.Contracts.Recoveries;

/// <summary>The resource types that run recoveries in a role.</summary>
public static class RecoveryResources
{
    /// <summary>The record format that introduced them.</summary>
    public const int SinceFormat = 2;

    /// <summary>Where a mount goes if its request names no directory. Only root can enter it.</summary>
    public const string DefaultMountParent = "/mnt/holdfast";

    private static readonly (RecoveryKind Kind, string Type)[] All =
    [
        (RecoveryKind.Mount, "snapshot-mount"),
        (RecoveryKind.InstantRestore, "instant-restore"),
        (RecoveryKind.Iscsi, "iscsi-target"),
        (RecoveryKind.Vm, "snapshot-vm"),
    ];

    public static string TypeOf(RecoveryKind kind) => All.First(entry => entry.Kind == kind).Type;

    /// <summary>Returns null for any other resource type.</summary>
    public static RecoveryKind? KindOf(string type) =>
        All.Where(entry => entry.Type == type).Select(entry => (RecoveryKind?)entry.Kind).FirstOrDefault();
}
