using System.Runtime.CompilerServices;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Tests.Running;

/// <summary>A real leash process in a folder of its own; gone with everything it made when disposed.</summary>
public sealed class RunningLeash : IAsyncDisposable
{
    /// <summary>The leash under test: the one built with the tests, or a published one, to measure what is shipped.</summary>
    private static readonly string[] Program = Environment.GetEnvironmentVariable("HOLDFAST_LEASH_PROGRAM") is { } published ? [published] : ["dotnet", Path.Combine(AppContext.BaseDirectory, "holdfast-leash.dll")];

    /// <summary>How much longer than here everything may take: tests in a machine that is emulated.</summary>
    internal static int Slowness { get; set; } = 1;

    private readonly TempDirectory _home = new("holdfast-leash-test-");
    private readonly List<TestProcess> _helpers = [];
    private string[] _prefix = [];
    private string[] _program = Program;
    private bool _observes;
    private TestProcess? _process;

    private RunningLeash()
    {
    }

    private static TimeSpan Patience => TimeSpan.FromSeconds(30 * Slowness);

    public string RunDirectory => Path.Combine(_home.Path, "run");

    public string StateDirectory => Path.Combine(_home.Path, "state");

    public int ProcessId => _process!.Id;

    public string LogPipe => Path.Combine(_home.Path, "log");

    /// <summary>Gets the process that reads the log of <see cref="StartWithLogReaderAsync"/>.</summary>
    public int LogReader => int.Parse(File.ReadAllText(LogPipe + ".reader"));

    public LeashClient Client { get; private set; } = null!;

    public long Incarnation { get; private set; }

    /// <summary>Gets the process that holds the network and mount namespaces of <see cref="StartIsolatedAsync"/>.</summary>
    public int? Holder { get; private set; }

    public static async Task<RunningLeash> StartAsync(params string[] options)
    {
        var leash = new RunningLeash();
        await leash.LaunchOrCleanUpAsync(options);
        return leash;
    }

    /// <summary>Starts the test build or the shipped program with <c>HOLDFAST_LEASH_FAULT</c> set.</summary>
    public static async Task<RunningLeash> StartWithFaultAsync(bool testBuild)
    {
        var leash = new RunningLeash { _prefix = ["env", "HOLDFAST_LEASH_FAULT=ignore-deadline"] };
        if (testBuild) leash._program = ["dotnet", typeof(RunningLeash).Assembly.Location];
        await leash.LaunchOrCleanUpAsync([]);
        return leash;
    }

    /// <summary>Starts with an agent that controls it; the test only looks.</summary>
    public static async Task<RunningLeash> StartWithAgentAsync(string[] options, params string[] agent)
    {
        var leash = new RunningLeash { _observes = true };
        await leash.LaunchOrCleanUpAsync([.. options, "--", .. agent]);
        return leash;
    }

    /// <summary>Starts in network and mount namespaces of its own, with an interface <c>test0</c>.</summary>
    public static async Task<RunningLeash> StartIsolatedAsync(params string[] options)
    {
        var leash = new RunningLeash();
        await leash.IsolateAsync();
        await leash.LaunchOrCleanUpAsync(options);
        return leash;
    }

    /// <summary>The same with a run folder of its own that has room for 64 KiB.</summary>
    public static async Task<RunningLeash> StartInSmallRunFolderAsync()
    {
        var leash = new RunningLeash();
        Directory.CreateDirectory(leash.RunDirectory);
        await leash.ToolAsync("mount", "-t", "tmpfs", "-o", "size=64k,mode=0700", "holdfast-leash-test", leash.RunDirectory); // Before the namespaces are made, so that it is in both.
        await leash.IsolateAsync();
        await leash.LaunchOrCleanUpAsync([]);
        return leash;
    }

    /// <summary>Starts with a log that is read by a program of its own, which can be stopped: <see cref="LogReader"/>.</summary>
    public static async Task<RunningLeash> StartWithLogReaderAsync()
    {
        var leash = new RunningLeash();
        leash._prefix = ["sh", "-c", "mkfifo \"$0\" && { cat \"$0\" >&2 & echo $! >\"$0.reader\"; exec \"$@\" 2>\"$0\"; }", leash.LogPipe];
        await leash.LaunchOrCleanUpAsync([]);
        return leash;
    }

    /// <summary>Starts below a program such as <c>prlimit</c>.</summary>
    public static async Task<RunningLeash> StartBelowAsync(params string[] prefix)
    {
        var leash = new RunningLeash { _prefix = prefix };
        await leash.LaunchOrCleanUpAsync([]);
        return leash;
    }

    /// <summary>Starts as an unprivileged user would, in a user namespace that allows further ones or does not.</summary>
    public static async Task<RunningLeash> StartUnprivilegedAsync(bool namespacesAllowed)
    {
        var script = namespacesAllowed ? "exec \"$@\"" : "echo 0 > /proc/sys/user/max_user_namespaces && exec \"$@\"";
        var leash = new RunningLeash { _prefix = ["unshare", "--user", "--map-root-user", "--", "sh", "-c", script, "sh"] };
        await leash.LaunchOrCleanUpAsync(["--unprivileged"]);
        return leash;
    }

    private async Task IsolateAsync()
    {
        var holder = Spawn("unshare", "--net", "--mount", "--", "sh", "-c", "ip link set lo up && ip link add test0 type veth peer name test1 && ip link set test0 up && ip link set test1 up && echo ready && exec sleep 600");
        _helpers.Add(holder);
        Holder = holder.Id;
        Assert.Equal("ready", await holder.ReadLineAsync());
    }

    private async Task LaunchOrCleanUpAsync(string[] options)
    {
        try
        {
            await LaunchAsync(options);
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public async Task LaunchAsync(params string[] options)
    {
        string[] command = [.. _program, "--run", RunDirectory, "--state", StateDirectory, .. options];
        if (Holder is { } holder) command = ["nsenter", $"--target={holder}", "--net", "--mount", "--", .. command];
        var process = _process = Spawn([.. _prefix, .. command]);
        await EventuallyAsync(() => ReadLog().Contains("ready:", StringComparison.Ordinal) || process.HasExited);
        Assert.False(process.HasExited, ReadLog());
        Client = await LeashClient.ConnectAsync(RunDirectory, _observes);
    }

    /// <summary>Waits until it is in the log: what the leash does may be seen before what it says of it has come through the pipe.</summary>
    public Task SaysAsync(string text) => Wait.ForValueAsync(() => Task.FromResult(ReadLog()), log => log.Contains(text, StringComparison.Ordinal), $"'{text}' in the log", Patience);

    public string ReadLog() => _process?.Errors ?? "";

    /// <summary>Mints and arms for a while.</summary>
    public async Task<RunningLeash> ArmedAsync(TimeSpan? lease = null)
    {
        Incarnation = await Client.MintAsync(0, default);
        await Client.ArmAsync(Incarnation, In(lease ?? TimeSpan.FromMinutes(5)), default);
        return this;
    }

    public static LeashInstant In(TimeSpan duration)
    {
        var now = BootClock.Now;
        return new(now.BootNanoseconds + (duration.Ticks * 100), now.RawNanoseconds + (duration.Ticks * 100));
    }

    public Warrant Warrant(string role = "orders", long epoch = 1) => new(role, Incarnation, new(1, epoch));

    public Task<int> StartShellAsync(string unit, string script, string? user = null, string? log = null, string[]? environment = null) => Client.StartAsync(
        new StartRequest { Unit = unit, Warrant = unit[0] == '@' ? new(null, 0, default) : Warrant(unit[..unit.IndexOf('/')]), Command = ["sh", "-c", script], User = user, LogFile = log, Environment = environment ?? [] }, default);

    /// <summary>Starts a process that daemonises as hard as it can, and returns the outer process id of the grandchild.</summary>
    public async Task<int> StartDaemonisingAsync(string unit = "orders/web")
    {
        var token = $"7{Random.Shared.Next(100_000_000, 999_999_999)}";
        await StartShellAsync(unit, $"setsid sh -c 'setsid sleep {token} >/dev/null 2>&1 & exit' & exec sleep infinity");
        var found = 0;
        await EventuallyAsync(() => (found = FindByArgument(token)) != 0);
        return found;
    }

    public static int FindByArgument(string argument) => Directory.EnumerateDirectories("/proc").Select(folder => (Id: int.TryParse(Path.GetFileName(folder), out var pid) ? pid : 0, folder)).Where(entry => entry.Id > 0)
        .FirstOrDefault(entry => Arguments(entry.folder) is ["sleep", var first, ..] && first == argument).Id;

    /// <summary>Every process that carries the mark of this leash's run folder.</summary>
    public int[] Marked()
    {
        var mark = $"holdfast-unit:{LeashSettings.ScopeOf(RunDirectory)}:";
        return Processes("cmdline", argument => argument.StartsWith(mark, StringComparison.Ordinal));
    }

    /// <summary>Every process of which something in a list fits: <c>cmdline</c> or <c>environ</c>.</summary>
    public static int[] Processes(string list, Func<string, bool> fits) =>
        [.. Directory.EnumerateDirectories("/proc").Where(folder => int.TryParse(Path.GetFileName(folder), out _) && Arguments(folder, list).Any(fits)).Select(folder => int.Parse(Path.GetFileName(folder)))];

    public static bool IsAlive(int pid)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{pid}/stat");
            return stat[stat.LastIndexOf(')') + 2] is not ('Z' or 'X');
        }
        catch (IOException)
        {
            return false;
        }
    }

    public static Task EventuallyAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") => Wait.UntilAsync(condition, what, Patience);

    /// <summary>Waits until the leash has ended or suspended an effect. A timeout means that a role could have two owners.</summary>
    public static Task EnforcedAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") => Wait.ForDataAsync(condition, what, Patience);

    public async Task<T> NextAsync<T>() where T : LeashEvent
    {
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            while (true)
            {
                if (await Client.Events.ReadAsync(limit.Token) is T wanted) return wanted;
            }
        }
        catch (OperationCanceledException) when (typeof(T) == typeof(LeashEvent.Clean))
        {
            throw new SafetyViolationException($"The leash did not become clean:\n{ReadLog()}");
        }
    }

    public void Signal(int signal) => Libc.kill(ProcessId, signal);

    /// <summary>Kills the leash as a crash would.</summary>
    public async Task KillAsync()
    {
        await _process!.KillAsync();
        await Client.DisposeAsync();
    }

    public async Task<int> TerminateAsync()
    {
        Signal(Libc.SIGTERM);
        await Wait.UntilAsync(() => _process!.HasExited, "the leash's exit", Wait.Limit * Slowness);
        return _process!.ExitCode;
    }

    /// <summary>Runs a tool where the leash lives and returns what it prints.</summary>
    public async Task<string> ToolAsync(params string[] command)
    {
        using var process = Holder is { } holder ? Spawn(["nsenter", $"--target={holder}", "--net", "--mount", "--", .. command]) : Spawn(command);
        return (await process.WaitForExitAsync(Wait.Limit * Slowness)).Succeeded();
    }

    public Task<string> SweepAsync() => ToolAsync([.. Program, "--sweep", "--run", RunDirectory, "--state", StateDirectory]);

    public string MakeFile(string name) => Path.Combine(_home.Path, name);

    public async ValueTask DisposeAsync()
    {
        if (Client is not null) await Client.DisposeAsync();
        if (_process is not null) await _process.KillAsync();

        try
        {
            if (Directory.Exists(RunDirectory)) await SweepAsync();
        }
        finally
        {
            _process?.Dispose();
            foreach (var helper in _helpers) helper.Dispose();
            _home.Dispose();
        }
    }

    private static TestProcess Spawn(params string[] command) => TestProcess.Start(command[0], command[1..]);

    private static string[] Arguments(string folder, string list = "cmdline")
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, list)).Split('\0');
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException) // Or another's: in a container root may not read everything.
        {
            return [];
        }
    }
}
