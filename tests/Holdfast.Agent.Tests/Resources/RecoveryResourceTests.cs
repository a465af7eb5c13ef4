using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Text.Json;
using System.Threading.Channels;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;
using Holdfast.Store;

namespace Holdfast.Agent.Tests.Resources;

/// <summary>The test plays the command: it writes the log, exits, and answers on the control socket.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xunit calls DisposeAsync.")]
[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class RecoveryResourceTests : IAsyncLifetime
{
    private const string Vault = "rest:http://vault/a/";

    private readonly TempDirectory _folder = new("holdfast-recovery-");
    private readonly FakeLeash _leash = new();
    private readonly Channel<string> _waiting = Channel.CreateUnbounded<string>();

    private static CancellationToken Limit => new CancellationTokenSource(TimeSpan.FromMinutes(1)).Token;

    private string Log => Path.Join(_folder.Path, "orders.it.log");

    public Task InitializeAsync() => File.WriteAllTextAsync(Log, "error: Of an earlier start. [vault.unreachable]\n");

    public async Task DisposeAsync()
    {
        await _leash.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task It_is_online_only_when_its_own_control_socket_answers()
    {
        var resource = TestRole.Create(Context());
        var online = resource.OnlineAsync(Limit);

        await AnswerAsync("orders.other", times: 2);
        Assert.False(online.IsCompleted);
        Assert.Equal(0, resource.ProcessId);
        await AnswerAsync("orders.it", times: 1);

        await online;
        Assert.Equal(4711, resource.ProcessId);
        Assert.Contains(
            Revocations.FuseMounts("/mnt/absent"),
            _leash.Calls.OfType<StartRequest>().Single().Revocations
        );
    }

    [Theory]
    [InlineData("error: Wrong password. [vault.wrong-password]\n", "Wrong password. [vault.wrong-password]")]
    [InlineData("", "its process exited before it was ready")]
    public async Task A_failed_start_reports_the_error_of_this_start(string output, string expected)
    {
        var online = TestRole.Create(Context()).OnlineAsync(Limit);

        await ExitAsync(output);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => online);
        Assert.StartsWith(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreachable_vault_delays_the_start_without_failing_it()
    {
        var online = TestRole.Create(Context()).OnlineAsync(Limit);

        await ExitAsync("error: No route. [vault.unreachable]\n");
        Assert.Equal("No route. [vault.unreachable]", await _waiting.Reader.ReadAsync(Limit));
        await AnswerAsync("orders.it", times: 1);

        await online;
        Assert.Equal(2, _leash.Calls.OfType<StartRequest>().Count());
    }

    [Fact]
    public async Task The_login_is_passed_in_the_environment_once_the_store_answers()
    {
        var attempts = 0;
        var logins = ImmutableSortedDictionary<string, VaultLogin>.Empty.Add(Vault, new("user", "open-sesame"));
        var context = Context() with
        {
            Logins = (_, _) => attempts++ == 0 ? throw new StoreUnavailableException("down") : Task.FromResult(logins),
        };

        await Task.WhenAll(TestRole.Create(context).OnlineAsync(Limit), AnswerAsync("orders.it", times: 1));

        var start = _leash.Calls.OfType<StartRequest>().Single();
        Assert.Equal(["RESTIC_REST_USERNAME=user", "RESTIC_REST_PASSWORD=open-sesame"], start.Environment);
        Assert.DoesNotContain("open-sesame", string.Join(' ', start.Command), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_agent_adopts_a_running_command_but_not_one_that_has_exited()
    {
        await Task.WhenAll(TestRole.Create(Context()).OnlineAsync(Limit), AnswerAsync("orders.it", times: 1));
        var held = _leash.Held.Single();

        var adopted = TestRole.Create(Context()).TryAdoptAsync(held, Limit);
        await AnswerAsync("orders.it", times: 1);

        Assert.True(await adopted);
        Assert.False(await TestRole.Create(Context()).TryAdoptAsync(held with { ProcessId = 0 }, Limit));
        Assert.Single(_leash.Calls.OfType<StartRequest>());
    }

    [Fact]
    public void A_foreign_mount_is_refused_even_through_a_symbolic_link()
    {
        var link = Directory.CreateSymbolicLink(Path.Join(_folder.Path, "link"), "real").FullName;
        var mounts = MountTable.Parse($"1 1 0:9 / {_folder.Path}/real/x rw - fuse.holdfast holdfast rw");

        var error = Assert.Throws<HoldfastException>(() => RecoveryMounts.RevocationsFor([$"{link}/x"], mounts));

        Assert.Equal("resource.already-mounted", error.Code);
        Assert.Equal(
            [Revocations.FuseMounts($"{_folder.Path}/real/y")],
            RecoveryMounts.RevocationsFor([$"{link}/y"], mounts)
        );
    }

    private ResourceContext Context()
    {
        var role = TestRole.Declared(
            $$"""
            it:
              type: snapshot-mount
              vault: {{Vault}}
              password-file: /d/key
              snapshot: latest
              target: /mnt/absent
              state: /d/s
              depends-on: [disk]
            disk: { type: disk, device: /dev/x, target: /d }
            """
        );
        return TestRole.Context(role, _leash) with
        {
            LogDirectory = _folder.Path,
            RunDirectory = _folder.Path,
            ReportWaiting = reason => _waiting.Writer.TryWrite(reason),
        };
    }

    private async Task ExitAsync(string output)
    {
        await File.AppendAllTextAsync(Log, output);
        await _leash.StopAsync("orders/it", 9, TimeSpan.Zero, Limit);
    }

    private async Task AnswerAsync(string name, int times)
    {
        var control = RecoveryControl.In(_folder.Path);
        Directory.CreateDirectory(control.SocketDirectory);
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(control.SocketOf("ab")));
        listener.Listen();
        var status = new RecoveryStatus
        {
            Id = "ab",
            Name = name,
            Kind = RecoveryKind.Mount,
            Created = default,
            StateDirectory = "/d/s",
            Snapshots = [],
            Problems = [new("recovery.vault-unavailable", "A problem does not keep it offline.", default)],
        };
        for (var answered = 0; answered < times; answered++)
        {
            await using var stream = new NetworkStream(await listener.AcceptAsync(Limit), ownsSocket: true);
            await stream.CopyToAsync(Stream.Null);
            await JsonSerializer.SerializeAsync(stream, new() { Status = status }, RecoveryJson.Default.RecoveryReply);
        }
    }
}
