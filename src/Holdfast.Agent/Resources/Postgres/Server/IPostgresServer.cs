using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>
/// One member's data directory and postmaster, without policy. Call one method at a time, except that
/// <see cref="CheckpointAsync"/> may run beside the others. Failures are <see cref="HoldfastException"/>s; a refusal by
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

    /// <summary>On a primary, undoes changes to the passwords of Holdfast's accounts. It waits for no standby.</summary>
    /// <param name="restored">Is told each account whose password was set.</param>
    Task RestorePasswordsAsync(Action<string> restored, CancellationToken cancellationToken);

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

    /// <summary>Runs a checkpoint on a connection of its own.</summary>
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
