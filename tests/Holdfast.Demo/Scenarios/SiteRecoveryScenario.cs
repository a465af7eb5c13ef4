using System.Diagnostics;
using System.Globalization;

namespace Holdfast.Demo.Scenarios;

/// <summary>Two Debian guests and their storage are lost, and one command brings their database up on an appliance.</summary>
/// <remarks>The guests have their own network, so the lab's hosts are not used. See <c>Holdfast.Lab/Sites</c>.</remarks>
internal sealed class SiteRecoveryScenario : IScenario
{
    public string Name => "site-recovery";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var start = new ProcessStartInfo(Path.Join(site.Options.Root, "tests/Holdfast.Lab/Sites/run"), ["lose_site"])
        {
            RedirectStandardOutput = true,
        };
        using var run = Process.Start(start)!;
        var output = await run.StandardOutput.ReadToEndAsync();
        await run.WaitForExitAsync();
        ScenarioSite.Check(run.ExitCode == 0, "the site was not recovered");

        var figures = output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split('='))
            .ToDictionary(pair => pair[0], pair => int.Parse(pair[1], CultureInfo.InvariantCulture));
        return new(TimeSpan.FromMilliseconds(figures["recoveryMs"]), figures["rowsLost"], figures["owners"] - 1);
    }
}
