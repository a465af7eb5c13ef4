using System.Diagnostics;
using System.Xml;
using System.Xml.Linq;
using Holdfast.Testing;

namespace Holdfast.TestRunner;

/// <summary>Runs tests of one project and one tier with <c>dotnet test</c>.</summary>
/// <param name="directory">Receives the reports.</param>
/// <param name="isLong">Whether campaigns run at full length.</param>
internal sealed class TestHost(string directory, string mark, bool isLong)
{
    // A namespace that one project makes would keep a file system alive that another has unmounted, and a database
    // that was killed would leave its shared memory behind. /dev/fuse gets the mode that udev would give it, because
    // one test mounts as another user. An agent that runs as root writes /etc/hosts.
    private const string Isolate =
        "mount -t tmpfs tmpfs /dev/shm && mknod -m 666 /dev/shm/fuse c 10 229 && "
        + "mount --bind /dev/shm/fuse /dev/fuse && "
        + "cp -p /etc/hosts /dev/shm/hosts && mount --bind /dev/shm/hosts /etc/hosts && exec \"$@\"";

    private static readonly TimeSpan HostLimit = TimeSpan.FromHours(6);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Gets how long a host may go without starting or finishing a test.</summary>
    public TimeSpan HangLimit { get; init; } = TimeSpan.FromMinutes(isLong ? 45 : 5);

    /// <summary>Gets the file in which lab clusters record the commands that they retried.</summary>
    public string RetryLog => Path.GetFullPath(Path.Join(directory, "lab-retries.log"));

    /// <summary>If a host hangs or crashes, the tests that it was running fail, and a new host runs the rest.</summary>
    /// <returns>The results, and the failures of hosts that belong to no test.</returns>
    public async Task<(IReadOnlyList<TestResult> Results, IReadOnlyList<string> Problems)> RunAsync(
        string name,
        IReadOnlyList<TestMethod> tests,
        CancellationToken cancellationToken
    )
    {
        List<TestResult> results = [];
        List<string> problems = [];
        for (var number = 1; tests.Count > 0; number++)
        {
            var host = number == 1 ? name : $"{name}.{number}";
            var (found, failure) = await RunHostAsync(host, tests, cancellationToken);
            if (found.Exists(result => !result.IsMissing)) // Otherwise another host would get no further.
                found.RemoveAll(result => result.IsMissing);
            if (failure is not null && !found.Exists(result => result is { Outcome: Outcome.Failed, IsMissing: false }))
                problems.Add($"{host}: {failure}");
            results.AddRange(found);
            tests = [.. tests.Except(found.Select(result => result.Method))];
        }

        return (results, problems);
    }

    private async Task<(List<TestResult> Results, string? Failure)> RunHostAsync(
        string name,
        IReadOnlyList<TestMethod> tests,
        CancellationToken cancellationToken
    )
    {
        var (settings, trx) = (PathOf(name, "runsettings"), PathOf(name, "trx"));
        var filter = string.Join('|', tests.Select(test => $"FullyQualifiedName={test.Name}"));
        new XElement("RunSettings", new XElement("RunConfiguration", new XElement("TestCaseFilter", filter))).Save(
            settings
        );

        using var process = TestProcess.Start(StartInfo(tests[0], name));
        await using var stop = cancellationToken.Register(() => process.Signal(ProcessSignal.Terminate));
        var exit = process.WaitForExitAsync(HostLimit);
        var hang = await EndIfHungAsync(name, process, exit);
        var exitCode = (await exit).ExitCode;
        cancellationToken.ThrowIfCancellationRequested();

        var failure = hang
            ?? (exitCode == 0 ? null : $"dotnet test exited with {exitCode}. See {PathOf(name, "log")}.");
        var running = ProgressJournal.Read(PathOf(name, "progress"))?.Running;
        var interrupted = tests
            .Where(test => running?.Contains(test.Name) == true)
            .Select(test => Failed(test, hang ?? $"The test host ended during this test: {failure}", name));
        File.Delete(settings);
        File.Delete(PathOf(name, "progress"));
        return ([.. TrxReport.Read(TryLoad(trx), trx, tests), .. interrupted], failure);
    }

    /// <summary>Waits for a host's exit, or ends it and returns why.</summary>
    private async Task<string?> EndIfHungAsync(string name, TestProcess process, Task exit)
    {
        var (journal, silence, length) = (PathOf(name, "progress"), Stopwatch.StartNew(), 0L);
        while (silence.Elapsed < HangLimit)
        {
            if (await Task.WhenAny(exit, Task.Delay(CheckInterval, TimeProvider.System)) == exit)
                return null;
            if (new FileInfo(journal) is { Exists: true } file && file.Length != length)
                (length, silence) = (file.Length, Stopwatch.StartNew());
        }

        // Only the host is killed, so that dotnet test still writes the report of the finished tests.
        var host = new HungHost(ProgressJournal.Read(journal)?.ProcessId ?? process.Id);
        await File.WriteAllTextAsync(PathOf(name, "stacks"), await host.DescribeAsync());
        await host.KillAsync();
        return $"It hung for {HangLimit.TotalSeconds} s. The stacks are in {PathOf(name, "stacks")}.";
    }

    private TestResult Failed(TestMethod test, string message, string host) =>
        new(test, test.Name, Outcome.Failed, TimeSpan.Zero, message) { Reports = [PathOf(host, "log")] };

    private static XDocument? TryLoad(string trx)
    {
        try
        {
            return XDocument.Load(trx);
        }
        catch (Exception error) when (error is FileNotFoundException or XmlException)
        {
            return null;
        }
    }

    private ProcessStartInfo StartInfo(TestMethod first, string name)
    {
        var isIsolated = Environment.IsPrivilegedProcess && (first.Tier is Tier.Quick or Tier.Integration);
        string[] command =
        [
            // A file and not a pipe, which a leftover process would keep open.
            "-c",
            "exec \"$@\" >\"$0\" 2>&1",
            PathOf(name, "log"),
            .. isIsolated ? (string[])["unshare", "--mount", "--ipc", "sh", "-c", Isolate, "sh"] : [],
            // A shell's background commands ignore Ctrl-C, and programs under test would inherit that.
            "env",
            "--default-signal=INT,QUIT,PIPE",
            // timeout(1) passes a signal on to all processes of the host, and kills those that do not exit.
            "timeout",
            "--kill-after=60",
            "0",
            "dotnet",
            "test",
            TestCatalog.AssemblyOf(first.Project),
            "--nologo",
            $"--settings={PathOf(name, "runsettings")}",
            $"--results-directory={directory}",
            $"--logger=trx;LogFileName={name}.trx",
            "--logger=console;verbosity=normal",
        ];
        return new("sh", command)
        {
            Environment =
            {
                [Leftovers.Variable] = mark,
                [ProgressJournal.Variable] = Path.GetFullPath(PathOf(name, "progress")),
                ["HOLDFAST_LONG"] = isLong ? "1" : "0",
                ["HOLDFAST_LAB_RETRIES"] = RetryLog,
            },
        };
    }

    private string PathOf(string name, string extension) => Path.Join(directory, $"{name}.{extension}");
}
