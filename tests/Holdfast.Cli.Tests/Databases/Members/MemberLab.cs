using System.Diagnostics;
using System.Globalization;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Cli.Tests.Databases.Members;

/// <summary>
/// Members of one database under a real leash, each on a loopback address of its own. <c>HOLDFAST_POSTGRES_BIN</c>
/// selects another PostgreSQL than the distribution's.
/// </summary>
internal sealed class MemberLab : IAsyncDisposable
{
    private readonly TempDirectory _directory = new("hf-member-");
    private readonly List<TestMember> _members = [];
    private TestProcess? _process;
    private long _incarnation;

    private MemberLab()
    {
        File.SetUnixFileMode(Root, (UnixFileMode)Convert.ToInt32("755", 8));
        Port = TestPorts.Reserve();
    }

    public static string Bin { get; } =
        Environment.GetEnvironmentVariable("HOLDFAST_POSTGRES_BIN")
        ?? Directory.EnumerateDirectories("/usr/lib/postgresql").Max(StringComparer.Ordinal) + "/bin";

    public string Root => _directory.Path;

    public int Port { get; }

    public DatabaseSecrets Secrets { get; } = DatabaseSecrets.Generate(new("orders"), TimeProvider.System.GetUtcNow());

    public LeashClient Leash { get; private set; } = null!;

    private string[] LeashCommand =>
        [
            Path.Combine(AppContext.BaseDirectory, "holdfast-leash.dll"),
            "--run",
            $"{Root}/run",
            "--state",
            $"{Root}/state",
        ];

    public static async Task<MemberLab> StartAsync()
    {
        var lab = new MemberLab();
        try
        {
            await lab.StartLeashAsync();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a shell script as <c>postgres</c>, with PostgreSQL's programs in the path.</summary>
    public static async Task<string> ShellAsync(string script, string user = "postgres")
    {
        var start = new ProcessStartInfo(
            "setpriv",
            [$"--reuid={user}", $"--regid={user}", "--init-groups", "sh", "-ec", $"PATH={Bin}:$PATH; {script}"]
        )
        {
            WorkingDirectory = "/",
        };
        return (await TestProcess.RunAsync(start)).Succeeded().Trim();
    }

    public Warrant Warrant(string role) => new(role, _incarnation, new(1, 1));

    public TestMember Add(string node, Func<PostgresServerOptions, PostgresServerOptions>? change = null)
    {
        var options = new PostgresServerOptions
        {
            Cluster = "test",
            Role = new("orders"),
            Node = new NodeName(node),
            DataDirectory = $"{Root}/{node}/data",
            Port = Port,
            ListenAddresses = $"127.0.0.{_members.Count + 1}",
            ClientSocketDirectory = null,
            User = "postgres",
            BinDirectory = Bin,
            Credentials = new(
                DatabaseSecrets.AdminUser,
                Secrets.AdminPassword,
                DatabaseSecrets.ReplicationUser,
                Secrets.ReplicationPassword,
                Secrets.CaCertificate
            ),
            Leash = Leash,
            Unit = $"orders@{node}/db",
            Warrant = Warrant($"orders@{node}"),
            RunDirectory = $"{Root}/run-{node}",
            StateDirectory = $"{Root}/state-{node}",
            LogFile = $"{Root}/{node}.log",
            Holdfast = [Environment.ProcessPath!, Path.Combine(AppContext.BaseDirectory, "holdfast.dll")],
            Time = TimeProvider.System,
        };
        _members.Add(new(this, change?.Invoke(options) ?? options));
        return _members[^1];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            // SIGQUIT, so that the postmaster removes its shared memory.
            await Leash.StopAsync(member.Options.Unit, 3, TimeSpan.FromSeconds(10), default);
            await member.DisposeAsync();
        }

        if (Leash is not null)
            await Leash.DisposeAsync();
        if (_process is not null)
        {
            await _process.KillAsync();
            _process.Dispose();
            await TestProcess.RunAsync(Environment.ProcessPath!, [.. LeashCommand, "--sweep"]);
        }

        _directory.Dispose();
    }

    private async Task StartLeashAsync()
    {
        _process = TestProcess.Start(Environment.ProcessPath!, LeashCommand);
        await _process.WaitForOutputAsync("ready:");
        Leash = await LeashClient.ConnectAsync($"{Root}/run");
        _incarnation = await Leash.MintAsync(0, default);
        var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        var deadline = (long)((uptime + 1800) * 1e9);
        await Leash.ArmAsync(_incarnation, new(deadline, deadline), default);
    }
}
