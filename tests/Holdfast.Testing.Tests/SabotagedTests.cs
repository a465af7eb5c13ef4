using Holdfast.TestRunner;

namespace Holdfast.Testing.Tests;

/// <summary>
/// Tests of the progress journal. <see cref="TestHostTests"/> also runs them, with a mark that names a fault for the
/// first of them.
/// </summary>
[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class SabotagedTests : IAsyncLifetime, IDisposable
{
    public const string Hang = "hang";
    public const string Crash = "crash";

    private readonly TempDirectory _directory = new();

    public async Task InitializeAsync()
    {
        var mark = Environment.GetEnvironmentVariable(Leftovers.Variable);
        if (Path.GetFileName(mark) is not (Hang or Crash) || File.Exists(mark))
            return;

        await File.WriteAllTextAsync(mark!, "");
        _directory.Dispose();
        await Task.Delay(Path.GetFileName(mark) == Hang ? Wait.Limit : TimeSpan.FromSeconds(1), TimeProvider.System);
        System.Diagnostics.Process.GetCurrentProcess().Kill();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_host_that_has_not_begun_has_no_journal() => Assert.Null(ProgressJournal.Read(_directory["none"]));

    [Fact]
    public void The_last_line_of_each_collection_names_its_running_tests()
    {
        File.WriteAllText(_directory["journal"], "7\none A.x A.y\ntwo B.x B.y\none A.x\nthree C.x\nthree\n");

        var journal = ProgressJournal.Read(_directory["journal"]);

        Assert.Equal(7, journal?.ProcessId);
        Assert.Equal(["A.x", "B.x", "B.y"], journal?.Running.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_finished_host_runs_nothing()
    {
        File.WriteAllText(_directory["journal"], "7\none A.x\none\n");

        Assert.Equal([], ProgressJournal.Read(_directory["journal"])?.Running.ToList());
    }
}
