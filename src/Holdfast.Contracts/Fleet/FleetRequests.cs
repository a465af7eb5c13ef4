using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Fleet;

/// <param name="Name">A new machine, or an existing one whose replacement takes over its vault.</param>
/// <param name="Client">holdfast, powershell or shell.</param>
/// <param name="LifetimeSeconds">How long the token is valid. The default is one day.</param>
/// <param name="Restic">For a script: the path or URL of restic on the machine.</param>
/// <param name="ResticSha256">The hash of that file.</param>
/// <param name="Replace">Confirms that an existing machine's credential is revoked when the token is used.</param>
/// <param name="Count">Makes it a multi-use token for so many new machines. The name is then the token's.</param>
public sealed record FleetEnrollmentRequest(
    string Name,
    string Client = "holdfast",
    FleetMachineSettings? Settings = null,
    int? LifetimeSeconds = null,
    string? Restic = null,
    string? ResticSha256 = null,
    bool Replace = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Count = null
);

public sealed record FleetTokenList(IReadOnlyList<FleetToken> Tokens);

/// <summary>A multi-use enrollment token, without its secret.</summary>
/// <param name="Settings">What each machine gets when it enrolls.</param>
public sealed record FleetToken(string Name, int Count, int Used, DateTimeOffset Expires, FleetMachineSettings Settings)
{
    public static HoldfastException NotFound(string name) =>
        new(
            ErrorKind.NotFound,
            "fleet.token-not-found",
            $"There is no enrollment token {name}.",
            "It may have expired. See 'holdfast fleet token list'."
        );
}

/// <param name="Command">What to run on the machine.</param>
/// <param name="ScriptName">The file name under which <paramref name="Command"/> expects the script.</param>
public sealed record FleetEnrollment(
    string Name,
    string Token,
    DateTimeOffset Expires,
    string Command,
    string? ScriptName = null,
    string? Script = null
);

public sealed record FleetSnapshotList(IReadOnlyList<FleetSnapshot> Snapshots);

/// <param name="Arrived">When the server received it.</param>
/// <param name="ClaimedTime">The time that the machine wrote into it.</param>
/// <param name="Job">The job whose run reported it; null if none did.</param>
/// <param name="State">The outcome of that run.</param>
/// <param name="Damaged">Whether the last check found that it cannot be restored in full.</param>
/// <param name="Expired">Whether retention no longer keeps it.</param>
/// <param name="Unmanaged">Whether it never expires, because its job is gone or unknown.</param>
/// <param name="AddedBytes">The data that it added to the vault, as the machine claims.</param>
/// <param name="UndoSeconds">How long it stays after a prune has found it expired.</param>
public sealed record FleetSnapshot(
    string Id,
    DateTimeOffset Arrived,
    DateTimeOffset ClaimedTime,
    IReadOnlyList<string> Paths,
    string? Job,
    FleetRunState? State,
    bool Damaged = false,
    bool Expired = false,
    bool Unmanaged = false,
    long? AddedBytes = null,
    bool Suspect = false,
    double UndoSeconds = 0
);

/// <param name="DisplayPath">The directory as its machine writes it, such as C:\Users.</param>
/// <param name="Truncated">Whether the directory has more entries than are listed.</param>
public sealed record FleetFileList(string DisplayPath, IReadOnlyList<FleetFile> Files, bool Truncated);

/// <param name="Path">The path in the snapshot, for further requests.</param>
/// <param name="Type">file, dir, symlink, or another of restic's node types.</param>
public sealed record FleetFile(string Name, string Path, string Type, long? Size, DateTimeOffset? Modified);

/// <param name="Target">A directory on the machine.</param>
/// <param name="Paths">The paths in the snapshot to restore. The default is all.</param>
/// <param name="OwnershipByName">
/// True finds owners by name, and false keeps their numbers. By default, a number of another account stops the restore.
/// </param>
/// <param name="ReplaceSource">
/// Whether a PostgreSQL among the files keeps its links and settings at another path.
/// </param>
public sealed record FleetRestoreRequest(
    string Snapshot,
    string Target,
    IReadOnlyList<string>? Paths = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool? OwnershipByName = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool ReplaceSource = false
);

/// <param name="OnMachine">The command for the enrolled machine.</param>
/// <param name="OnReplacement">The steps for a machine that replaces it.</param>
public sealed record FleetRestoreCommands(string OnMachine, IReadOnlyList<string> OnReplacement)
{
    /// <summary>Gets the ID of the snapshot that they restore.</summary>
    public string? Snapshot { get; init; }
}
