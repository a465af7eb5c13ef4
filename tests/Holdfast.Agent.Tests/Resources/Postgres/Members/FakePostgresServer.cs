using System.Collections.Concurrent;
using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

/// <summary>A server in memory, which begins as a running standby at <see cref="Lsn"/> on timeline 2.</summary>
internal sealed class FakePostgresServer(DataDirectory directory) : IPostgresServer
{
    public const long Lsn = 1000;

    private int _samples;

    /// <summary>Gets the names of the calls that change something, in order.</summary>
    public ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>Gets or sets what is told the name of such a call before it takes effect.</summary>
    public Action<string> Before { get; set; } = _ => { };

    public Action<ServerConfiguration> Configured { get; set; } = _ => { };

    public bool IsRunning { get; set; } = true;

    public bool IsPrimary { get; set; }

    public WalPosition Position { get; set; } = new(2, Lsn);

    public ImmutableArray<StandbyLink> Links { get; set; } = [];

    /// <summary>Gets or sets what every sample fails with.</summary>
    public HoldfastException? QueryFailure { get; set; }

    public ImmutableArray<DivergedWal> Diverged { get; set; } = [];

    public string? Fault { get; set; }

    public HoldfastException? SourceFailure { get; set; }

    public Lineage Lineage { get; set; }

    public Task Checkpoint { get; set; } = Task.CompletedTask;

    public ServerConfiguration Configuration { get; set; } = new() { Certificate = new("", "") };

    public int Samples => Volatile.Read(ref _samples);

    /// <summary>Gets the accounts whose password someone has changed.</summary>
    public ConcurrentQueue<string> ChangedPasswords { get; } = [];

    /// <summary>Gets or sets the shutdown record in the control file.</summary>
    public WalPosition? Shutdown { get; set; }

    public Task<string?> Probe { get; set; } = Task.FromResult<string?>(null);

    public bool IsReplayBlocked { get; set; }

    public bool IsDiskFull { get; set; }

    public bool IsStuck { get; set; }

    public void DeleteDirectory() => (directory, IsRunning) = (new() { State = DataDirectoryState.Empty }, false);

    public Task RestorePasswordsAsync(Action<string> restored, CancellationToken cancellationToken)
    {
        while (ChangedPasswords.TryDequeue(out var account))
            restored(account);
        return Task.CompletedTask;
    }

    public Task EndSessionsAsync(string[] spared, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<DataDirectory> InspectAsync(CancellationToken cancellationToken) =>
        Task.FromResult(directory with { Diverged = Diverged });

    public Task<DataDirectory> ExpireDivergedWalAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        Calls.Enqueue("expire");
        Before("expire");
        Diverged = Diverged.RemoveAll(wal => wal.At < before);
        return InspectAsync(cancellationToken);
    }

    public Task<DataDirectory> InitializeAsync(CancellationToken cancellationToken) => ReplaceAsync("initialize");

    public Task<DataDirectory> AdoptAsync(string? configDirectory, CancellationToken cancellationToken) =>
        ReplaceAsync("adopt");

    public Task<DataDirectory> RestoreAsync(
        Func<string, CancellationToken, Task> fill,
        CancellationToken cancellationToken
    ) => ReplaceAsync("restore");

    public Task<Lineage> CompareAsync(SourceServer source, CancellationToken cancellationToken) =>
        SourceFailure is null ? Task.FromResult(Lineage) : throw SourceFailure;

    public Task<DataDirectory> RejoinAsync(SourceServer source, CancellationToken cancellationToken) =>
        ReplaceAsync("rejoin");

    public Task<DataDirectory> CloneAsync(SourceServer source, CancellationToken cancellationToken) =>
        ReplaceAsync("clone");

    public Task StartAsync(ServerConfiguration configuration, CancellationToken cancellationToken)
    {
        if (directory.State != DataDirectoryState.Ready)
            throw new HoldfastException(ErrorKind.Conflict, "database.control-unreadable", "no control file");
        Note("start");
        (IsRunning, IsPrimary, Configuration) = (true, false, configuration);
        return Task.CompletedTask;
    }

    public Task<WalPosition?> ReadShutdownAsync(CancellationToken cancellationToken) => Task.FromResult(Shutdown);

    public Task ResumeAsync(
        ServerConfiguration configuration,
        WalPosition shutdown,
        string unit,
        Warrant warrant,
        string tag,
        CancellationToken cancellationToken
    )
    {
        Note("resume");
        (IsRunning, IsPrimary, Configuration, Shutdown) = (true, true, configuration, null);
        return Task.CompletedTask;
    }

    public void UseCredentials(ServerCredentials credentials) => Note("credentials");

    public Task<string?> ProbeDiskAsync(CancellationToken cancellationToken) => Probe;

    public Task<(CatalogFindings Findings, int Databases)> SurveyAsync(CancellationToken cancellationToken) =>
        Task.FromResult((new CatalogFindings(), 1));

    public Task UnblockReplayAsync(CancellationToken cancellationToken)
    {
        Note("unblock");
        IsReplayBlocked = false;
        return Task.CompletedTask;
    }

    public Task DropLeftoverSlotsAsync(ServerSample sample, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task LogSnapshotAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task CheckUpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    public Task<(DataDirectory Directory, UpgradedCopy Copy)> UpgradeAsync(
        MajorUpgrade upgrade,
        IReadOnlyDictionary<string, string> parameters,
        CancellationToken cancellationToken
    )
    {
        Note("upgrade");
        Shutdown = Position = Position with { Lsn = Position.Lsn + 100 };
        throw new HoldfastException(ErrorKind.Conflict, "database.upgrade-failed", "pg_upgrade failed.");
    }

    public Task SpoolWalAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<UpgradedCopy> RestoreBesideAsync(
        string id,
        Func<string, CancellationToken, Task> fill,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public Task<DataDirectory> ExchangeAsync(string? keptCopyId, CancellationToken cancellationToken) =>
        ReplaceAsync("exchange");

    public Task KillAsync(CancellationToken cancellationToken)
    {
        Note("kill");
        (IsRunning, IsPrimary) = (false, false);
        return Task.CompletedTask;
    }

    public Task<bool> IsRunningAsync(CancellationToken cancellationToken) => Task.FromResult(IsRunning);

    public string LastError() => "PANIC: no space left on device";

    public Task<IReadOnlyList<string>> ConfigureAsync(
        ServerConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        Configured(Configuration = configuration);
        return Task.FromResult<IReadOnlyList<string>>([]);
    }

    public Task<ServerSample?> SampleAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _samples);
        if (QueryFailure is { } failure)
            throw failure;
        var names = Configuration.SynchronousStandbys;
        var sample = new ServerSample
        {
            IsPrimary = IsPrimary,
            SystemId = directory.SystemId!,
            Version = "15.8",
            Position = Position,
            IsReplayBlocked = IsReplayBlocked,
            SynchronousStandbys = names,
            Standbys = [.. Links.Select(link => link with { IsSynchronous = names.Contains(link.Node) })],
        };
        return Task.FromResult(IsRunning && Fault is null ? sample : null);
    }

    public Task<WalPosition> PromoteAsync(
        string unit,
        Warrant warrant,
        string tag,
        int timeline,
        CancellationToken cancellationToken
    )
    {
        Note("promote");
        var fork = Position;
        (Position, IsPrimary) = (fork with { Timeline = timeline }, true);
        return Task.FromResult(fork);
    }

    public Task CheckpointAsync(CancellationToken cancellationToken)
    {
        Note("checkpoint");
        return Checkpoint;
    }

    public Task SwitchWalAsync(CancellationToken cancellationToken)
    {
        Note("switch");
        return Task.CompletedTask;
    }

    public Task KeepSlotsAsync(IReadOnlyDictionary<NodeName, long?> members, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task<WalPosition?> StopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Note("stop");
        WalPosition? shutdown = IsRunning && IsPrimary ? Position : null;
        (IsRunning, IsPrimary) = (false, false);
        return Task.FromResult(shutdown);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private Task<DataDirectory> ReplaceAsync(string step)
    {
        Note(step);
        (IsRunning, Lineage) = (false, Lineage.Follows);
        return Task.FromResult(directory = MemberCluster.Ready with { CopyId = "new" });
    }

    private void Note(string call)
    {
        Before(call);
        Calls.Enqueue(call);
    }
}
