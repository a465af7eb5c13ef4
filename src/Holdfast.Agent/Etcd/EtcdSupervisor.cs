using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Trust;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>
/// Keeps this node's etcd member running, under the leash but outside the lease: it outlives a restart of the agent, and a
/// node that lost its lease still votes.
/// </summary>
internal sealed class EtcdSupervisor(NodeIdentity identity, NodeKeys keys, string stateDirectory, TimingProfile profile, ILeash leash, TimeProvider time, EventJournal journal)
{
    public const string Unit = "@etcd";
    private const string AsideUnit = "@etcd-aside";
    private const int AsideClientPort = 2381;
    private const int AsidePeerPort = 2382;

    /// <summary>Stands in a member's tag between what it was started with and whom it trusted then: it reads the file of authorities only once.</summary>
    private const string Trusting = " trusting ";
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FailureWindow = TimeSpan.FromSeconds(20);
    private int _exits;
    private int _failures;
    private long _failedAt;

    /// <summary>Gets how often in a row the member has ended itself with an error, each soon after the last.</summary>
    public int Failures => time.GetElapsedTime(_failedAt) < FailureWindow ? _failures : 0;

    /// <summary>Gets or sets its timing, for the next start.</summary>
    public TimingProfile Profile { get; set; } = profile;

    /// <summary>Gets the folder of its data.</summary>
    public string DataDirectory { get; } = Path.Combine(stateDirectory, identity.EtcdFolder ?? "etcd");

    /// <summary>Starts the member as this identity has it from the next start on: it joined again.</summary>
    public void Become(NodeIdentity joined) => (identity, _exits, _failures) = (joined, 0, 0);

    /// <summary>Starts the member unless the leash already holds one started the same way.</summary>
    /// <param name="cancellationToken">Ends the wait for its start.</param>
    /// <param name="trustAnew">Whether one that was started with other authorities is another one. Only who knows that the store can do without this member for a moment may say so: an agent that starts does not.</param>
    public async Task EnsureRunningAsync(CancellationToken cancellationToken, bool trustAnew = false)
    {
        var command = Command(DataDirectory, $"{EtcdAddress.ClientUrl(identity.Address)},{EtcdAddress.ClientUrl("127.0.0.1")}", EtcdAddress.PeerUrl(identity.Address));
        var started = string.Join(' ', command);
        var tag = started + Trusting + keys.Trust(); // Before it starts: what it reads is as new or newer.
        var held = (await leash.GetStateAsync(cancellationToken)).Units.FirstOrDefault(unit => unit.Unit == Unit);
        if (held is { ProcessId: not 0 } && (held.Tag == tag || (!trustAnew && held.Tag.Split(Trusting)[0] == started))) return;
        if (held is not null) await leash.StopAsync(Unit, 15, Grace, cancellationToken);
        Directory.CreateDirectory(DataDirectory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var processId = await leash.StartAsync(
            new StartRequest
            {
                Unit = Unit, Warrant = new Warrant(null, 0, default), Command = command, Tag = tag,
                Environment = ["GOGC=200"], LogFile = Path.Combine(stateDirectory, "log", "etcd.log"),
            },
            cancellationToken);

        // Go's scheduler polls every 20 µs around each message, which is half of an idle member's wake-ups (ADR 132).
        TimerSlack.TrySet(processId, TimeSpan.FromMilliseconds(1));
    }

    /// <summary>It ended by itself: starts it again until it runs, with a pause that grows while it keeps ending or cannot be started.</summary>
    /// <param name="exitCode">How it ended.</param>
    /// <param name="turn">Whose turn it is to say whether it runs.</param>
    /// <param name="isOver">Whether it shall never run again.</param>
    /// <param name="cancellationToken">Gives it up.</param>
    public async Task OnExitAsync(int exitCode, SemaphoreSlim turn, Func<bool> isOver, CancellationToken cancellationToken)
    {
        // Go exits with 1 after a fatal error and with 2 after a panic. A signal says nothing about the data.
        if (exitCode is 1 or 2) (_failures, _failedAt) = (Failures + 1, time.GetTimestamp());
        var (pause, told) = (NextPause(), "");
        journal.Add("etcd.exited", $"The local etcd member exited with code {exitCode}; restarting it in {pause.TotalMilliseconds:0} ms. Its log is {stateDirectory}/log/etcd.log.");
        for (; ; pause = NextPause())
        {
            await Task.Delay(pause, time, cancellationToken);
            await turn.WaitAsync(cancellationToken);
            try
            {
                if (!isOver()) await EnsureRunningAsync(cancellationToken);
                return;
            }
            catch (Exception exception) when (exception is LeashRefusedException or IOException or UnauthorizedAccessException or CryptographicException)
            {
                if (told != exception.Message) journal.Add("etcd.not-started", $"The local etcd member could not be restarted: {exception.Message.TrimEnd('.')}. Retrying.");
                told = exception.Message;
            }
            finally
            {
                turn.Release();
            }
        }
    }

    /// <summary>Whether the leash holds the member.</summary>
    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken) => (await leash.GetStateAsync(cancellationToken)).Units.Any(unit => unit.Unit == Unit && unit.ProcessId != 0);

    /// <summary>The authorities that the member was started with (<see cref="AuthorityRecord.TextOf"/>); null when none runs, or an older build started it.</summary>
    public async Task<string?> TrustAsync(CancellationToken cancellationToken) =>
        (await leash.GetStateAsync(cancellationToken)).Units.FirstOrDefault(unit => unit.Unit == Unit && unit.ProcessId != 0)?.Tag.Split(Trusting) is [_, var trust] ? trust : null;

    /// <summary>Starts a member on other data that only this machine can reach, for a store that nobody may see yet.</summary>
    /// <param name="folder">Its data.</param>
    /// <param name="alone">Whether it goes on alone with what it has, whoever the other members were.</param>
    /// <param name="cancellationToken">Ends the wait for its start.</param>
    public async Task StartAsideAsync(string folder, bool alone, CancellationToken cancellationToken)
    {
        await StopAsideAsync();
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        string[] command = [.. Command(folder, EtcdAddress.Url("127.0.0.1", AsideClientPort), EtcdAddress.Url("127.0.0.1", AsidePeerPort)), .. alone ? ["--force-new-cluster"] : Array.Empty<string>()];
        await leash.StartAsync(new StartRequest { Unit = AsideUnit, Warrant = new Warrant(null, 0, default), Command = command, LogFile = Path.Combine(stateDirectory, "log", "etcd.log") }, cancellationToken);
    }

    public async Task<bool> IsAsideRunningAsync(CancellationToken cancellationToken) =>
        (await leash.GetStateAsync(cancellationToken)).Units.Any(unit => unit is { Unit: AsideUnit, ProcessId: not 0 });

    /// <summary>Stops the member aside.</summary>
    public Task StopAsideAsync() => leash.StopAsync(AsideUnit, 15, Grace, CancellationToken.None);

    /// <summary>How the member aside is reached.</summary>
    public EtcdOptions AsideOptions => LocalNode.OptionsFor(identity, keys, [identity.Address])
        with { Endpoints = [new Uri(EtcdAddress.Url("127.0.0.1", AsideClientPort))] };

    /// <summary>Stops the member for good.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => leash.StopAsync(Unit, 15, Grace, cancellationToken);

    // Only when there is a list: without the file etcd would refuse every handshake.
    private string[] Revocations => File.Exists(keys.RevocationFile) ? ["--client-crl-file", keys.RevocationFile, "--peer-crl-file", keys.RevocationFile] : [];

    private string[] Command(string folder, string clientUrls, string peerUrl) =>
    [
        "nice", "-n", "-10", "etcd", "--name", identity.Node, "--data-dir", folder,
        "--listen-client-urls", clientUrls, "--advertise-client-urls", EtcdAddress.ClientUrl(identity.Address),
        "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", EtcdAddress.PeerUrl(identity.Address),
        "--initial-cluster", identity.EtcdInitialCluster!, "--initial-cluster-state", identity.EtcdInitialState!, "--initial-cluster-token", identity.EtcdToken ?? identity.ClusterId,
        "--client-cert-auth", "--trusted-ca-file", keys.AuthorityFile, "--cert-file", keys.CertificateFile, "--key-file", keys.KeyFile,
        "--peer-client-cert-auth", "--peer-trusted-ca-file", keys.AuthorityFile, "--peer-cert-file", keys.CertificateFile, "--peer-key-file", keys.KeyFile,
        .. Revocations,
        // Without pre-vote a member that comes back deposes a healthy leader: a second outage as long as the first.
        "--pre-vote",
        "--heartbeat-interval", Milliseconds(Profile.EtcdHeartbeat), "--election-timeout", Milliseconds(Profile.EtcdElection),
        // Our client asks over HTTP/2 whether the member still lives more often than etcd allows by default.
        "--grpc-keepalive-min-time", "500ms",
        // Its check refuses every change of members for five seconds after the last, and every addition while a voter
        // is down. Members join as learners instead, and StoreQuorum guards each removal (ADR 176).
        "--strict-reconfig-check=false",
        // A declaration is applied as one, however many roles it has.
        "--max-txn-ops", StoreTransaction.MaxOperations.ToString(CultureInfo.InvariantCulture),
        "--auto-compaction-mode", "revision", "--auto-compaction-retention", "20000",
        // Commits are durable in the WAL. Rewriting database pages every 100 ms, the default, is most of what an idle node writes.
        "--backend-batch-interval", "2s",
        "--quota-backend-bytes", EtcdUpkeep.QuotaBytes.ToString(CultureInfo.InvariantCulture),
        "--logger", "zap", "--log-level", "warn",
    ];

    private TimeSpan NextPause() => TimeSpan.FromMilliseconds(Math.Min(5000, 50 * (1 << Math.Min(_exits++, 7))));

    private static string Milliseconds(TimeSpan duration) => duration.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture);
}
