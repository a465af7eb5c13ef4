using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Store.Etcd;

namespace Holdfast.Store.Tests.Etcd;

/// <summary>Real etcd members on the loopback, gone with the test.</summary>
public sealed class EtcdTestCluster : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly TestCertificates? _certificates;
    private readonly MemberProcess?[] _members;
    private readonly ImmutableArray<Uri> _peers;
    private readonly string[] _more;

    private EtcdTestCluster(int size, bool tls, string[] more)
    {
        _more = more;
        var scheme = tls ? "https" : "http";
        _certificates = tls ? new TestCertificates(_folder.Path) : null;
        _members = new MemberProcess?[size];
        var ports = FreePorts(size * 2);
        Clients = [.. ports[..size].Select(port => new Uri($"{scheme}://127.0.0.1:{port}"))];
        _peers = [.. ports[size..].Select(port => new Uri($"{scheme}://127.0.0.1:{port}"))];
    }

    public ImmutableArray<Uri> Clients { get; }

    public EtcdOptions Options => new()
    {
        Endpoints = Clients,
        KeyPrefix = $"test-{Guid.NewGuid():n}/",
        ClientCertificate = _certificates?.Client,
        CurrentAuthorities = _certificates is { } certificates ? () => [certificates.Authority] : null,
    };

    /// <summary>Gets options for tests that are not about time: a busy machine answers late, and an answer that did not come is no part of what they show.</summary>
    public EtcdOptions Patient => Options with { ConnectTimeout = TimeSpan.FromSeconds(10), ReadTimeout = TimeSpan.FromSeconds(20), CommitTimeout = TimeSpan.FromSeconds(20), HeartbeatTimeout = TimeSpan.FromSeconds(20) };

    public static async Task<EtcdTestCluster> StartAsync(int size, bool tls, params string[] more)
    {
        var cluster = new EtcdTestCluster(size, tls, more);
        try
        {
            for (var i = 0; i < size; i++)
            {
                cluster.StartMember(i);
            }

            await cluster.ReadyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public MemberProcess Member(int index) => _members[index]!;

    /// <summary>Starts a member, for the first time or again on its data.</summary>
    public void StartMember(int index)
    {
        _members[index]?.Dispose();
        var members = string.Join(',', _peers.Select((peer, i) => $"m{i}={Text(peer)}"));
        string[] arguments =
        [
            "--name", $"m{index}", "--data-dir", Path.Combine(_folder.Path, $"m{index}"),
            "--listen-client-urls", Text(Clients[index]), "--advertise-client-urls", Text(Clients[index]),
            "--listen-peer-urls", Text(_peers[index]), "--initial-advertise-peer-urls", Text(_peers[index]),
            "--initial-cluster", members, "--initial-cluster-token", _folder.Path,
            "--pre-vote", "--heartbeat-interval", "20", "--election-timeout", "200", "--grpc-keepalive-min-time=1s", "--max-txn-ops", $"{StoreTransaction.MaxOperations}", "--logger", "zap",
            .. TlsArguments(), .. _more,
        ];
        _members[index] = MemberProcess.Start("etcd", arguments, Path.Combine(_folder.Path, $"m{index}.log"));
    }

    /// <summary>Waits until every member knows a leader and the cluster answers.</summary>
    public async Task ReadyAsync()
    {
        using var etcd = new EtcdCluster(Options) { Timeout = TimeSpan.FromSeconds(1) };
        foreach (var client in Clients)
        {
            await Wait.UntilAsync(
                async () =>
                {
                    if (await HasLeaderAsync(etcd, client, CancellationToken.None)) return true;
                    Assert.All(_members, member => Assert.False(member!.HasExited, member.HasExited ? member.LogTail : null));
                    return false;
                },
                $"a leader at {client}");
        }
    }

    /// <summary>Returns the index of the member that leads.</summary>
    public async Task<int> LeaderAsync()
    {
        using var etcd = new EtcdCluster(Options);
        foreach (var client in Clients)
        {
            var status = await etcd.StatusAsync(client, CancellationToken.None);
            if (status.LeaderId == status.MemberId)
            {
                return Clients.IndexOf(client);
            }
        }

        throw new InvalidOperationException("No member leads.");
    }

    public ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            member?.Dispose();
        }

        _certificates?.Dispose();
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    public static int[] FreePorts(int count) => [.. Enumerable.Range(TestPorts.Reserve(count), count)];

    private static async Task<bool> HasLeaderAsync(EtcdCluster etcd, Uri client, CancellationToken cancellationToken)
    {
        try
        {
            return (await etcd.StatusAsync(client, cancellationToken)).LeaderId != 0;
        }
        catch (HoldfastException)
        {
            return false;
        }
    }

    private string[] TlsArguments() => _certificates is null ? [] :
    [
        "--cert-file", _certificates.MemberPath, "--key-file", _certificates.MemberKeyPath, "--trusted-ca-file", _certificates.AuthorityPath, "--client-cert-auth",
        "--peer-cert-file", _certificates.MemberPath, "--peer-key-file", _certificates.MemberKeyPath, "--peer-trusted-ca-file", _certificates.AuthorityPath, "--peer-client-cert-auth",
    ];

    private static string Text(Uri address) => address.GetLeftPart(UriPartial.Authority);
}
