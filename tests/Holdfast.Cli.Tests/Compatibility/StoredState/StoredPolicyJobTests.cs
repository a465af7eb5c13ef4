namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Runs the cluster that the build of ceb5af3c created. Each test has its own copy of the archive.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class StoredPolicyJobTests : IAsyncLifetime
{
    private readonly PolicyJobsArchive _site = new();

    public Task InitializeAsync() => _site.InitializeAsync();

    public Task DisposeAsync() => _site.DisposeAsync();

    [RootTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_prune_expires_nothing_that_the_release_keeps_and_no_other_job_waits(bool isFinished)
    {
        await _site.RunAsync("start_office");
        await RequireSameWaitingJobsAsync();
        if (isFinished)
            await _site.RunAsync("on a holdfast cluster upgrade --finish");
        await _site.RunAsync("update_jobs");
        await RequireSameWaitingJobsAsync();
        await RequireSameRecordsAsync();

        await _site.RunAsync("run_prune_jobs");

        var (left, recoverable) = (await LinesAsync("list_points"), await LinesAsync("list_points --trash"));
        Expiry.RequireNone("that the release keeps", _site.Expected("kept").Except(left));
        Expiry.RequireNone(
            "for good that the release leaves in the trash",
            _site.Expected("recoverable").Except(recoverable)
        );

        // This build may keep more than the release, but each prune job that expired something there must do so here.
        Assert.Equal(HistoriesWithExpiry(_site.Expected("kept")), HistoriesWithExpiry(left));
        await RequireSameWaitingJobsAsync();
        await _site.RunAsync("for vault in $vaults; do holdfast vault check --read-data --vault $vault; done");
    }

    [RootFact]
    public async Task The_vault_lists_and_restores_everything_without_the_cluster()
    {
        await _site.RunAsync(
            """
            describe_vault actual/vault
            list_points | same expected/points
            for vault in $vaults; do
              holdfast restore latest:/run/site/documents --path /run/site/documents --vault $vault --target from-$vault
              describe_tree from-$vault | same expected/documents
            done
            """
        );

        new ReportComparer().AssertNothingIsLost(_site.Resolve("expected/vault"), _site.Resolve("actual/vault"));
    }

    // The point vanishes before this build has listed the vault, so only the release's list can tell.
    [RootFact]
    public Task A_point_that_the_release_expected_is_missed() =>
        _site.RunAsync(
            """
            point=$(<expected/kept-by-plain)
            rm "vault/snapshots/$point"
            start_office
            is_missed() { on a holdfast vault accept-loss main --dry-run | grep -F "${point:0:8}"; }
            eventually is_missed
            """
        );

    [RootFact]
    public Task A_misdirected_job_follows_its_vault_once_it_is_confirmed() =>
        _site.RunAsync(
            """
            start_office
            on a holdfast policy confirm misdirected --yes
            on a holdfast policy run misdirected --wait
            list_points | comm -13 expected/points - | cut -d ' ' -f 1,2 |
              same <(echo "usb-moved $(job_of misdirected backup)")
            """
        );

    private async Task RequireSameWaitingJobsAsync() =>
        Assert.Equal(_site.Expected("waiting"), await LinesAsync("waiting_jobs"));

    private async Task RequireSameRecordsAsync()
    {
        await _site.RunAsync("describe_office actual/cluster");
        new ReportComparer().AssertNothingIsLost(_site.Resolve("expected/cluster"), _site.Resolve("actual/cluster"));
    }

    /// <summary>Lists the vault and host of the points that are not among the given ones.</summary>
    private IEnumerable<string> HistoriesWithExpiry(string[] left) =>
        _site.Expected("points").Except(left).Select(point => point[..point.LastIndexOf(' ')]).Distinct();

    private async Task<string[]> LinesAsync(string script) =>
        (await _site.RunAsync(script)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
