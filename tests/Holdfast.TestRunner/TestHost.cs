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
    // one test mounts as another user.
    private const string Isolate =
        "mount -t tmpfs tmpfs /dev/shm && mknod -m 666 /dev/shm/fuse c 10 229 && "
        + "mount --bind /dev/shm/fuse /dev/fuse && exec \"$@\"";

    private static readonly TimeSpan HostLimit = TimeSpan.FromHours(6);

    /// <summary>Gets the file in which lab clusters record the commands that they retried.</summary>
    public string RetryLog => Path.GetFullPath(Path.Join(directory, "lab-retries.log"));

    /// <returns>The results, and a problem if the host failed although no test did.</returns>
    public async Task<(IReadOnlyList<TestResult> Results, string? Problem)> RunAsync(
        string name,
        IReadOnlyList<TestMethod> tests,
        CancellationToken cancellationToken
    )
    {
        var (settings, log, trx) = (PathOf(name, "runsettings"), PathOf(name, "log"), PathOf(name, "trx"));
        var filter = string.Join('|', tests.Select(test => $"FullyQualifiedName={test.Name}"));
        new XElement("RunSettings", new XElement("RunConfiguration", new XElement("TestCaseFilter", filter))).Save(
            settings
        );

        using var process = TestProcess.Start(StartInfo(tests[0], settings, log, trx));
        int exitCode;
        await using (cancellationToken.Register(() => process.Signal(ProcessSignal.Terminate)))
            exitCode = (await process.WaitForExitAsync(HostLimit)).ExitCode;
        cancellationToken.ThrowIfCancellationRequested();

        File.Delete(settings);
        var results = TrxReport.Read(TryLoad(trx), trx, tests);
        var isExplained = exitCode == 0 || results.Any(result => result.Outcome == Outcome.Failed);
        return (results, isExplained ? null : $"{name}: dotnet test exited with {exitCode}. See {log}.");
    }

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

    private ProcessStartInfo StartInfo(TestMethod first, string settings, string log, string trx)
    {
        var isIsolated = Environment.IsPrivilegedProcess && (first.Tier is Tier.Quick or Tier.Integration);
        string[] command =
        [
            // A file and not a pipe, which a leftover process would keep open.
            "-c",
            "exec \"$@\" >\"$0\" 2>&1",
            log,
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
            $"--settings={settings}",
            $"--results-directory={directory}",
            $"--logger=trx;LogFileName={Path.GetFileName(trx)}",
            "--logger=console;verbosity=normal",
            $"--blame-hang-timeout={(isLong ? 45 : 5)}m",
            "--blame-hang-dump-type=none",
        ];
        return new("sh", command)
        {
            Environment =
            {
                [Leftovers.Variable] = mark,
                ["HOLDFAST_LONG"] = isLong ? "1" : "0",
                ["HOLDFAST_LAB_RETRIES"] = RetryLog,
            },
        };
    }

    private string PathOf(string name, string extension) => Path.Join(directory, $"{name}.{extension}");
}
