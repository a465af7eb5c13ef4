using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that stop, discard or mirror a running recovery.</summary>
internal static class RecoveryPreviews
{
    public static string Describe(RecoveryInfo recovery) =>
        $"recovery {recovery.Name} ({Phrases.Word(recovery.State)} on {recovery.Node ?? "this machine"})";

    /// <param name="changedBytes">Null if unknown.</param>
    public static string Discard(string directory, long? changedBytes, bool isRestore, bool removesPin)
    {
        var changes = changedBytes switch
        {
            null => "any changes it has",
            0 => "no changes",
            _ => $"{SizeText.Format(changedBytes)} of changes",
        };
        var state = isRestore && changedBytes != 0 ? "partly restored files" : "recovery's state";
        return $"Would delete the {state} in {directory}, with {changes}{(removesPin ? ", and remove its pin" : "")}.";
    }

    /// <param name="target">Null to end the mirror.</param>
    public static string Mirror(RecoveryInfo recovery, int disk, string? target, bool overwrite, bool cancel)
    {
        if (recovery.Status?.Disks?.Any(one => one.Number == disk) != true)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "disk.not-found",
                $"Recovery {recovery.Name} serves no disk {disk}.",
                $"See 'holdfast recovery show {recovery.Name}'."
            );
        var source = $"disk {disk} of {Describe(recovery)}";
        return !string.IsNullOrEmpty(target)
                ? $"Would mirror {source} to {target}, {(overwrite ? "overwriting its" : "unless that holds")} data."
            : !recovery.HasMirror() ? $"Recovery {recovery.Name} has no mirror to end."
            : $"Would {(cancel ? "cancel" : "switch to")} the mirror of {source}.";
    }
}
