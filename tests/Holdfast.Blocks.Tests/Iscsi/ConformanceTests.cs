using System.Text.RegularExpressions;
using Holdfast.Blocks.Tests.Support;
using Xunit.Abstractions;

namespace Holdfast.Blocks.Tests.Iscsi;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed partial class ConformanceTests(ITestOutputHelper output)
{
    private const int PassesOfTgt = 172;

    [Fact]
    [Slow]
    public async Task The_suite_of_libiscsi_has_no_failures_and_at_least_as_many_passes_as_with_tgt()
    {
        using var workspace = await Workspace.CreateAsync();
        var suites = Suite().Matches((await workspace.RunAsync("iscsi-test-cu", "--list")).Succeeded());

        // Two suites mostly sleep, so each has its own target and they run beside the rest.
        var groups = suites
            .Select(suite => suite.Value)
            .GroupBy(suite => suite is "SCSI.Reserve6" or "iSCSI.iSCSIcmdsn" ? suite : "rest");
        var logs = await Task.WhenAll(groups.Select(group => RunAsync(workspace, group.Key, group)));

        // A test passes its assertions also when it skips, or when a step that it expects to fail prints FAILED.
        var tests = logs.SelectMany(log => log).SelectMany(log => log.Split("  Test: ").Skip(1)).ToList();
        var passes = tests.Count(test => !test.Contains("[SKIPPED]") && !test.Contains("FAILED"));
        output.WriteLine($"{passes} of {tests.Count} tests passed without skipping or logging a failed step.");
        Assert.InRange(passes, PassesOfTgt, tests.Count);
    }

    private static async Task<List<string>> RunAsync(Workspace workspace, string name, IEnumerable<string> suites)
    {
        var image = ServedTarget.CreateImage(workspace, $"{name}.img", 1 << 30);
        var target = await ServedTarget.StartAsync(workspace, name, "--image", image);
        List<string> logs = [];
        foreach (var suite in suites)
        {
            string[] paths = suite == "SCSI.MultipathIO" ? [target.Url(), target.Url()] : [target.Url()];
            logs.Add(
                (await workspace.RunAsync("iscsi-test-cu", ["--dataloss", "--test", suite, .. paths])).Succeeded()
            );
            Assert.Matches(@"tests +(\d+) +\1 +\1 +0 ", logs[^1]);
        }

        Assert.DoesNotContain("internal error", target.Program.Errors);
        return logs;
    }

    [GeneratedRegex(@"^i?SCSI\.[^.\n]+$", RegexOptions.Multiline)]
    private static partial Regex Suite();
}
