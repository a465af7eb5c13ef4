using Holdfast.Cli.Tests.Files;

namespace Holdfast.Cli.Tests.ResticHabits;

/// <summary>Runs commands in an environment that the test spells out.</summary>
public abstract class ResticHabitTest : FileCommandTest
{
    protected string Repository => $"RESTIC_REPOSITORY={Scratch.Vault}";

    protected int SnapshotCount => Directory.GetFiles(Scratch["vault/snapshots"]).Length;

    /// <param name="variables">The whole environment, as <c>NAME=VALUE</c>.</param>
    private protected static Task<Ran> RunInAsync(string[] variables, params string[] arguments)
    {
        var environment = variables.Select(one => one.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        return CommandLineRun.OfAsync(arguments, environment: name => environment.GetValueOrDefault(name));
    }

    private protected static async Task<Ran> SucceedsInAsync(string[] variables, params string[] arguments)
    {
        var ran = await RunInAsync(variables, arguments);
        Assert.True(ran.Exit == 0, ran.Error);
        return ran;
    }
}
