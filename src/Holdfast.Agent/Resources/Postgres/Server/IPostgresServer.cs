using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// One member's data directory and postmaster, without policy. Call one method at a time, except that
/// those marked as concurrent may run beside the others. Failures are <see cref="HoldfastException"/>s; a refusal by
/// the leash passes through. Cancelling a call ends only the wait: <see cref="StopAsync"/> ends the work.
/// </summary>
public interface IPostgresServer : IAsyncDisposable
{
    /// <summary>Reads the data directory. It first waits for a step that an earlier agent left running.</summary>
    Task<DataDirectory> InspectAsync(CancellationToken cancellationToken);

    /// <summary>Deletes the diverged WAL that was saved before a time. The server keeps running.</summary>
    Task<DataDirectory> ExpireDivergedWalAsync(DateTimeOffset before, CancellationToken cancellationToken);

    /// <summary>Creates a new database in an empty directory, or repeats an interrupted initialization.</summary>
    Task<DataDirectory> InitializeAsync(CancellationToken cancellationToken);

    /// <summary>Like <see cref="InitializeAsync"/>, but adopts the stopped database that a caller restores.</summary>
    /// <param name="fill">Fills an empty directory, which is moved afterwards.</param>
    Task<DataDirectory> RestoreAsync(Func<string, CancellationToken, Task> fill, CancellationToken cancellationToken);

    /// <summary>Takes over the stopped database in the data directory.</summary>
    /// <param name="configDirectory">The directory of its configuration files, if that is not the data directory.</param>
    Task<DataDirectory> AdoptAsync(string? configDirectory, CancellationToken cancellationToken);

    /// <summary>Finds out why a standby does not stream. The server may be running.</summary>
    Task<Lineage> CompareAsync(SourceServer source, CancellationToken cancellationToken);

    /// <summary>
    /// Stops the server and makes the directory able to follow the source: it is left alone, rewound or cloned, as
    /// needed. Diverged WAL is kept. A rewind or clone changes <see cref="DataDirectory.CopyId"/>.
    /// </summary>
    Task<DataDirectory> RejoinAsync(SourceServer source, CancellationToken cancellationToken);

    /// <summary>Stops the server and replaces an empty, interrupted or own directory by a copy of the source.</summary>
    Task<DataDirectory> CloneAsync(SourceServer source, CancellationToken cancellationToken);

    /// <summary>
    /// Starts the postmaster as a standby and returns once the process exists. <see cref="SampleAsync"/> tells when it
    /// accepts connections. Clients are kept out until <see cref="ConfigureAsync"/> admits them.
    /// </summary>
    Task StartAsync(ServerConfiguration configuration, CancellationToken cancellationToken);

    /// <summary>Where the shutdown record of a stopped primary begins; null if it did not stop cleanly as a primary.</summary>
    Task<WalPosition?> ReadShutdownAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Starts the postmaster as a primary, without recovery and with the gate closed, if it still ends at that shutdown
    /// record. The leash first holds <paramref name="unit"/> as for <see cref="PromoteAsync"/>.
    /// </summary>
    Task ResumeAsync(
        ServerConfiguration configuration,
        WalPosition shutdown,
        string unit,
        Warrant warrant,
        string tag,
        CancellationToken cancellationToken
    );

    /// <summary>Gets whether <see cref="IsRunningAsync"/> last found killed processes that still wait for the disk.</summary>
    bool IsStuck { get; }

    /// <summary>Gets whether the data directory had no space left at the last look.</summary>
    bool IsDiskFull { get; }

    /// <summary>Whether the leash holds this member's postmaster, whichever agent started it.</summary>
    Task<bool> IsRunningAsync(CancellationToken cancellationToken);

    /// <summary>The errors at the end of the server's log, to explain why it exited or does not stream.</summary>
    string LastError();

    /// <summary>
    /// Writes and reloads the configuration, and returns when the managed settings are in effect. It is cheap when
    /// nothing changed, and it undoes an <c>ALTER SYSTEM</c> of a managed setting. Closing the gate ends client sessions.
    /// </summary>
    /// <returns>The user's parameters and <c>pg_hba</c> lines that were not applied, each with its cause.</returns>
    Task<IReadOnlyList<string>> ConfigureAsync(ServerConfiguration configuration, CancellationToken cancellationToken);

    /// <summary>On a primary, restores the passwords and privileges of Holdfast's accounts. It waits for no standby.</summary>
    /// <param name="restored">Is told each account whose password was set.</param>
    Task RestorePasswordsAsync(Action<string> restored, CancellationToken cancellationToken);

    /// <summary>Ends the network sessions of Holdfast's accounts, except those from these addresses.</summary>
    Task EndSessionsAsync(string[] spared, CancellationToken cancellationToken);

    /// <summary>Gets why the last sample failed, unless the server was only starting, stopping or not running.</summary>
    string? Fault { get; }

    /// <summary>Queries the server; null while it accepts no connections.</summary>
    Task<ServerSample?> SampleAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Promotes the standby to exactly this timeline and returns when it is writable; it may be repeated. The command
    /// runs in <paramref name="unit"/>, which the leash then holds with <paramref name="tag"/> until the caller stops it.
    /// Without synchronous standbys, commits wait until the next <see cref="ConfigureAsync"/>.
    /// </summary>
    /// <returns>The end of the WAL before the promotion, on the former timeline.</returns>
    Task<WalPosition> PromoteAsync(
        string unit,
        Warrant warrant,
        string tag,
        int timeline,
        CancellationToken cancellationToken
    );

    /// <summary>Replaces the passwords and trusted certificates of later connections.</summary>
    void UseCredentials(ServerCredentials credentials);

    /// <summary>Writes and syncs a file beside the data and the WAL of a running server. Concurrent.</summary>
    /// <returns>Why that failed, or null.</returns>
    Task<string?> ProbeDiskAsync(CancellationToken cancellationToken);

    /// <summary>Compares the databases with this node. Concurrent.</summary>
    /// <returns>The findings, and how many databases it visited.</returns>
    Task<(CatalogFindings Findings, int Databases)> SurveyAsync(CancellationToken cancellationToken);

    /// <summary>Ends the sessions for which a standby's replay waits.</summary>
    Task UnblockReplayAsync(CancellationToken cancellationToken);

    /// <summary>On a standby that follows another primary, drops the logical slots that it had as the primary.</summary>
    Task DropLeftoverSlotsAsync(ServerSample sample, CancellationToken cancellationToken);

    /// <summary>Logs the running transactions, past which logical slots must advance before standbys can copy them.</summary>
    Task LogSnapshotAsync(CancellationToken cancellationToken);

    /// <summary>Prepares a major upgrade of the running primary, and runs <c>pg_upgrade --check</c>. Concurrent.</summary>
    Task CheckUpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    );

    /// <summary>Makes a copy of the new version beside the stopped primary, whose shutdown record moves on.</summary>
    Task<(DataDirectory Directory, UpgradedCopy Copy)> UpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    );

    /// <summary>Returns when the primary's spool has every commit so far.</summary>
    Task SpoolWalAsync(CancellationToken cancellationToken);

    /// <summary>Has a directory filled while the server runs, and makes it a kept copy.</summary>
    Task<UpgradedCopy> RestoreBesideAsync(
        string id,
        Func<string, CancellationToken, Task> fill,
        CancellationToken cancellationToken
    );

    /// <summary>Stops the server, sets its copy aside and puts a kept one, if any, in its place. Inspect it afterwards.</summary>
    Task<DataDirectory> ExchangeAsync(string? keptCopyId, CancellationToken cancellationToken);

    /// <summary>Kills the server, and returns when it can run no code any more, even if its disk hangs.</summary>
    Task KillAsync(CancellationToken cancellationToken);

    /// <summary>Runs a checkpoint on a connection of its own. Concurrent.</summary>
    Task CheckpointAsync(CancellationToken cancellationToken);

    /// <summary>Makes a primary continue in the next WAL segment.</summary>
    Task SwitchWalAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Keeps a replication slot for exactly these members (replication rule 12) and recreates invalidated ones. An
    /// unused slot is advanced to its LSN, if one is given. Slots that Holdfast did not create are left alone.
    /// </summary>
    Task KeepSlotsAsync(IReadOnlyDictionary<NodeName, long?> members, CancellationToken cancellationToken);

    /// <summary>
    /// Ends the postmaster by a fast shutdown, or a running step, and returns when the leash has verified that it is
    /// gone. After <paramref name="timeout"/> it is killed.
    /// </summary>
    /// <returns>
    /// For a primary that shut down cleanly, where its shutdown checkpoint record begins: a standby whose flushed
    /// position is greater holds that record. Otherwise null, and also if this object has never inspected the directory.
    /// </returns>
    Task<WalPosition?> StopAsync(TimeSpan timeout, CancellationToken cancellationToken);
}
