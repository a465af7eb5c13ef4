using System.Text.Json.Serialization;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Recoveries;

/// <summary>A request on the control socket of a recovery.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "command")]
[JsonDerivedType(typeof(Status), "status")]
[JsonDerivedType(typeof(Shutdown), "shutdown")]
[JsonDerivedType(typeof(Discard), "discard")]
[JsonDerivedType(typeof(Screenshot), "screenshot")]
[JsonDerivedType(typeof(SendKeys), "send-keys")]
[JsonDerivedType(typeof(Backup), "backup")]
[JsonDerivedType(typeof(Mirror), "mirror")]
[JsonDerivedType(typeof(FinishMirror), "finish-mirror")]
public abstract record RecoveryCommand
{
    private RecoveryCommand() { }

    public sealed record Status : RecoveryCommand;

    /// <summary>Stops the recovery, unless it is an instant restore in use. It replies before it has ended.</summary>
    public sealed record Shutdown : RecoveryCommand;

    /// <summary>Stops like <see cref="Shutdown"/>, deletes the state, removes the pin, and then replies.</summary>
    /// <param name="DeleteChanges">If false, a recovery that turns out to have changes is only stopped.</param>
    /// <param name="Force">Discards an iSCSI target that has initiators.</param>
    public sealed record Discard(bool DeleteChanges, bool KeepPin, bool Force = false) : RecoveryCommand;

    /// <summary>Returns the screen of a virtual machine in <see cref="RecoveryReply.Png"/>.</summary>
    public sealed record Screenshot : RecoveryCommand;

    /// <summary>Types text into a virtual machine, then presses combinations such as <c>ctrl-alt-delete</c>.</summary>
    public sealed record SendKeys(string? Text, IReadOnlyList<string>? Keys) : RecoveryCommand;

    /// <summary>Saves the current content of a disk as a new snapshot in the recovery's vault.</summary>
    public sealed record Backup(int Disk, bool ContinueChain = false) : RecoveryCommand;

    /// <summary>Copies a disk to a device or file while it is in use, and keeps the copy up to date.</summary>
    public sealed record Mirror(int Disk, string Target, bool Overwrite) : RecoveryCommand;

    /// <summary>Ends a mirror. The disk continues on the target, or after a cancel on its overlay.</summary>
    public sealed record FinishMirror(int Disk, bool Cancel) : RecoveryCommand;
}

/// <summary>The response to a <see cref="RecoveryCommand"/>.</summary>
public sealed record RecoveryReply
{
    public RecoveryStatus? Status { get; init; }

    public string? Message { get; init; }

    /// <summary>Gets the ID of the snapshot that a backup saved.</summary>
    public string? Snapshot { get; init; }

    public byte[]? Png { get; init; }

    public ApiProblem? Problem { get; init; }
}
