using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.RestorePoints;

/// <summary>A role that writes numbered records, and whose storage one backup job covers.</summary>
internal interface IRecordWriter
{
    string Role { get; }

    /// <summary>Gets the name that <see cref="RecoveryCommand"/> takes for its storage.</summary>
    string Storage { get; }

    /// <summary>Gets a directory that its backup job names.</summary>
    string Directory { get; }

    string JobKind => "backup";

    string RecoveryCommand(string snapshot) =>
        $"holdfast recover volume {Storage} --snapshot {snapshot} --vault {PolicyBackups.Vault} --no-safety-copy --yes";

    /// <summary>The number of the last record that was acknowledged.</summary>
    Task<long> ReadAcknowledgedAsync(LabHost host);

    /// <summary>Checks the recovered storage of the stopped role, and leaves the role stopped.</summary>
    /// <returns>The number of the last record. All records before it are there, in order.</returns>
    /// <exception cref="InvalidOperationException">The storage is damaged, or a record is missing.</exception>
    Task<long> CheckRecoveredAsync(LabHost host);
}
