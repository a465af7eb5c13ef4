using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.DisasterRecovery.Tests.Steps;

/// <summary>Runs plans through the product's runner and journal, against a new <see cref="FakeCluster"/>.</summary>
internal sealed class StepHarness : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly CrashInjector _crashes = new();
    private readonly StepVault _vault;

    public StepHarness(StepVault vault)
    {
        var appliance = new Appliance("s", "192.0.2.50", Appliance.DefaultPort, _directory.Path);
        _vault = vault;
        Cluster = new(appliance, _crashes);
        Plans = new(vault, appliance);
    }

    public FakeCluster Cluster { get; }

    public StepPlans Plans { get; }

    public Action<string> OnWarning { get; set; } = Assert.Fail;

    /// <summary>Gets the journal of the last completed recovery.</summary>
    public DisasterRecoveryJournal? Completed { get; private set; }

    private JournalStore Journals => new(_directory["journal"]);

    /// <summary>Crashes and resumes a new recovery for each crash point, and then runs one without a crash.</summary>
    public static async Task ForEachCrashAsync(
        StepVault vault,
        Func<StepHarness, Task<RecoveryPlan>> arrange,
        Action<StepHarness> verify
    )
    {
        for (var point = 1; ; point++)
        {
            using var harness = new StepHarness(vault);
            var plan = await arrange(harness);
            var remaining = point;
            if (await harness.RunUntilAsync(plan, _ => --remaining == 0) is not { } crash)
            {
                Assert.True(point > 1, "The recovery has no crash point.");
                verify(harness);
                return;
            }

            try
            {
                await harness.RunAsync(plan);
                verify(harness);
            }
            catch (Exception error)
            {
                Assert.Fail($"Resumed from crash point {point}, after {crash}: {error}");
            }
        }
    }

    /// <summary>Starts or resumes a recovery, and runs it to its end.</summary>
    public Task RunAsync(RecoveryPlan plan) => RunUntilAsync(plan, _ => false);

    public async Task CrashAfterAsync(RecoveryPlan plan, string point) =>
        Assert.Equal(point, await RunUntilAsync(plan, reached => reached == point));

    public async Task AssertFailsAsync(RecoveryPlan plan, string code) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(() => RunAsync(plan))).Code);

    public async Task CancelAsync()
    {
        _crashes.Reset(null);
        using var context = CreateContext();
        var journal = Journals.RequireCurrent();
        var scenario = new PlannedScenario(journal.Plan, Cluster, _crashes);
        await new DisasterRecoveryRunner(context, Journals).CancelAsync(scenario, journal, default);
        LetClusterRun();
    }

    /// <summary>Gives a role time to start and write, but not a mirror to finish or a node to boot.</summary>
    public void LetClusterRun()
    {
        Cluster.Tick();
        Cluster.Tick();
    }

    // An unfinished recovery keeps its pin, which the next test would find in the shared vault.
    public void Dispose()
    {
        Array.ForEach(Directory.GetFiles(Path.Join(_vault.Location, "locks")), File.Delete);
        _directory.Dispose();
    }

    public async Task<string?> RunUntilAsync(RecoveryPlan plan, Func<string, bool> shouldCrash)
    {
        _crashes.Reset(shouldCrash);
        using var context = CreateContext();
        var runner = new DisasterRecoveryRunner(context, Journals);
        var scenario = new PlannedScenario(plan, Cluster, _crashes);
        try
        {
            var journal = await runner.RunAsync(scenario, new Dictionary<string, string>(), _ => { }, null, default);
            Assert.True(journal.IsComplete);
            Completed = journal;
        }
        catch (SimulatedCrashException)
        {
            Assert.False(Journals.RequireCurrent().IsComplete);
            LetClusterRun();
        }

        return _crashes.CrashedAfter;
    }

    private DisasterRecoveryContext CreateContext() =>
        new()
        {
            Vault = _vault.Repository,
            VaultLocation = _vault.Location,
            LocalAgent = Cluster.Client,
            Time = new SkippingTimeProvider(Cluster.Tick),
            Say = _ => { },
            Warn = OnWarning,
        };
}
