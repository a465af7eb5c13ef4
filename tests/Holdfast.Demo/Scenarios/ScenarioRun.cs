using System.Text.Json.Nodes;
using Holdfast.Lab;

namespace Holdfast.Demo.Scenarios;

/// <summary>Runs one scenario in a lab of its own, and prints its result as the last line.</summary>
internal static class ScenarioRun
{
    public static IReadOnlyDictionary<string, IScenario> All { get; } =
        typeof(IScenario)
            .Assembly.GetTypes()
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(IScenario)))
            .Select(type => (IScenario)Activator.CreateInstance(type)!)
            .ToDictionary(scenario => scenario.Name);

    /// <returns>The exit code: 1 if a write was lost, two nodes were active or another check failed.</returns>
    public static async Task<int> RunAsync(string name, DemoOptions options)
    {
        if (await LabRequirements.CheckAsync(withServices: true) is { } problem)
            throw new InvalidOperationException(problem);

        ScenarioResult result;
        await using (var site = await ScenarioSite.CreateAsync(options, All[name]))
            result = await All[name].RunAsync(site);

        foreach (var failure in result.Failures)
            await Console.Error.WriteLineAsync($"error: {failure}");
        var recoveryMs = Math.Round(result.Recovery.TotalMilliseconds, 1);
        var json = new JsonObject
        {
            ["scenario"] = name,
            ["recoveryMs"] = recoveryMs,
            ["acknowledgedLost"] = result.AcknowledgedLost,
            ["doubleActive"] = result.DoubleActive,
        };
        foreach (var (figure, value) in result.Figures)
            json[figure] = value;
        if (result.Failures.Count > 0)
            json["failures"] = new JsonArray([.. result.Failures.Select(failure => JsonValue.Create(failure))]);
        Console.WriteLine(
            options.Json
                ? json.ToJsonString()
                : $"{name}: client's outage {recoveryMs} ms, acknowledged lost {result.AcknowledgedLost}, "
                    + $"double active {result.DoubleActive}"
        );
        return result.HasPassed ? 0 : 1;
    }
}
