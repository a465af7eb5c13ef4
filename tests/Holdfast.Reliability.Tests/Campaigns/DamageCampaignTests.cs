using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Tests.Coverage;
using Holdfast.Reliability.Tests.Programs;
using Xunit.Abstractions;

namespace Holdfast.Reliability.Tests.Campaigns;

/// <summary>
/// Each day, a policy's first vault or its copy loses files, while backups and copies are suspended and resumed.
/// HOLDFAST_SEED selects other choices.
/// </summary>
[Tier(Tier.Integration), Area(Area.BackupCampaigns)]
public sealed class DamageCampaignTests(ITestOutputHelper output) : IDisposable
{
    private const int RecordBytes = 16381;

    private static readonly TimeSpan Rpo = TimeSpan.FromHours(36);
    private static readonly string[] Directories = ["data", "data", "index", "snapshots"];
    private static readonly string[] Faults = ["delete", "truncate", "corrupt"];

    private readonly JobSite _site = new();
    private readonly Dictionary<DateTimeOffset, string> _digests = [];
    private readonly Random _random = new(
        int.TryParse(Environment.GetEnvironmentVariable("HOLDFAST_SEED"), out var seed) ? seed : 1
    );

    private bool _isSuspended;
    private int _protected;
    private int _unprotected;
    private long _healed;

    public void Dispose() => _site.Dispose();

    [Fact]
    [Slow]
    public async Task What_coverage_counts_restores_and_damage_heals_while_the_data_exists_elsewhere()
    {
        await _site.InitAsync();
        for (var copies = true; _site.Day <= Tier.Rounds(inGate: 25, inArea: 60); _site.Day++)
        {
            _site.AddFile($"{_random.Next(3)}/{_random.Next(3)}/{_site.Day}", _random);
            if (!_isSuspended || (await SnapshotsAsync(_site.Near)).Length == 0)
                await BackUpAsync();
            if (copies)
                await _site.CopyByPolicyAsync();
            var (vault, other) = _random.Next(2) == 0 ? (_site.Near, _site.Far) : (_site.Far, _site.Near);
            await DamageAndHealAsync(vault, other);
            if (_random.Next(4) == 0)
                await _site.PruneAsync(vault);
            _isSuspended = _random.Next(6) < (_isSuspended ? 3 : 1);
            copies = _random.Next(6) < (copies ? 5 : 2);
        }

        await BackUpAsync();
        await _site.CopyByPolicyAsync();
        foreach (var vault in (string[])[_site.Near, _site.Far])
        {
            Assert.True((await _site.CheckAsync(vault, readsAll: true)).Completed);
            await _site.PruneAsync(vault);
            await Tools.ResticAsync(vault, "check", "--read-data");
        }

        output.WriteLine($"{_healed} errors healed; protected {_protected} times, unprotected {_unprotected} times.");
        Assert.True(_healed > 0 && _protected > 0 && _unprotected > 0);
    }

    private async Task DamageAndHealAsync(string vault, string other)
    {
        var copied = (await SnapshotsAsync(other)).Select(snapshot => snapshot.Time).ToHashSet();
        var before = (await SnapshotsAsync(vault)).Where(snapshot => copied.Contains(snapshot.Time));
        var files = new VaultFolder(vault).Files("snapshots");
        var readsAll = Damage(vault);

        // A deleted snapshot file looks like a forgotten snapshot.
        var healable = before.Where(snapshot => File.Exists(FileOf(snapshot))).ToList();
        var isSound = await CheckAsync(vault, other, readsAll);
        var after = await SnapshotsAsync(vault);
        foreach (var snapshot in healable)
            await ExpectRestoreAsync(vault, after.First(one => one.Time == snapshot.Time));
        if (isSound)
            return;

        if (vault == _site.Near)
            await ExpectRestoreAsync(vault, await BackUpAsync());
        if (await CheckAsync(vault, other, readsAll: false))
            return;

        // What is still lost exists nowhere else, so the administrator gives up the snapshots that have no copy.
        foreach (var file in files.Except(after.Where(snapshot => copied.Contains(snapshot.Time)).Select(FileOf)))
            File.Delete(file);
        Assert.True(await CheckAsync(vault, other, readsAll: true));

        string FileOf(SnapshotLine snapshot) => Path.Join(vault, "snapshots", snapshot.Id);
    }

    /// <returns>Whether only a full read is sure to find it.</returns>
    private bool Damage(string vault)
    {
        var isSilent = false;
        for (var count = _random.Next(1, 4); count > 0; count--)
        {
            var (directory, how) = (_random.GetItems(Directories, 1)[0], _random.GetItems(Faults, 1)[0]);

            // Names are random, and so are lengths. They must not shift the later choices of the seed.
            var choice = new Random(_random.Next());
            var files = new VaultFolder(vault).Files(directory).Where(file => new FileInfo(file).Length > 0);
            if (files.OrderBy(File.GetLastWriteTimeUtc).ToArray() is not { Length: > 0 } candidates)
                continue;
            var victim = choice.GetItems(candidates, 1)[0];
            output.WriteLine($"day {_site.Day}: {how} {victim}");
            var isDamageRecord = new FileInfo(victim).Length % RecordBytes == 0;
            isSilent |= isDamageRecord || (directory, how) is ("data", "corrupt");
            JobSite.Damage(victim, how, choice);
        }

        return isSilent;
    }

    private async Task<bool> CheckAsync(string vault, string other, bool readsAll)
    {
        var result = await _site.CheckAsync(vault, readsAll, other);
        output.WriteLine($"  {result.Reason}");
        _healed += result.Figures!.GetValueOrDefault(CheckJob.HealedFigure);
        Assert.Equal(result.Completed, (await _site.ListAsync(vault)).Damage is null);
        await VerifyCoverageAsync();
        return result.Completed;
    }

    private async Task VerifyCoverageAsync()
    {
        var (world, now) = (new CoverageWorld(), _site.Time.GetUtcNow());
        world.Vaults.Clear();
        world.Policy("daily", Rpo);
        world.Job("backup", "a", _site.Near, "run=backup", $"paths=[{_site.Source}]", "policy=daily");
        var status = _isSuspended ? JobStatus.Disabled : JobStatus.Scheduled;
        world.Runs = job => job with { Info = CoverageWorld.Info(job.Name, status) };
        Dictionary<string, (string Vault, SnapshotLine Line)> listed = [];
        foreach (var (vault, location) in new[] { (_site.Near, _site.Near), (_site.Far, CoverageWorld.Far) })
        {
            var page = await _site.ListAsync(vault);
            world.Vaults.Add(
                new(location, Path.GetFileName(vault))
                {
                    ListedOn = ["a"],
                    Listed = CoverageWorld.Now,
                    Damage = page.Damage,
                }
            );
            foreach (var line in page.Decompress())
            {
                var hours = (now - line.Time).TotalHours;
                var id = world.Snapshot(
                    CatalogFacts.Of(line),
                    [.. line.Paths],
                    hours,
                    host: line.Hostname,
                    vault: location
                );
                listed[id] = (vault, line);
            }
        }

        var item = Assert.Single(world.Evaluate().Items, item => item.Kind == ItemKinds.Directory);
        output.WriteLine($"  gaps: {string.Join(", ", item.Gaps.Select(gap => gap.Kind))}");
        (item.Protected ? ref _protected : ref _unprotected)++;
        if (!item.Protected)
            return;
        var counted = item.Copies.Select(copy => listed[copy.Snapshot]).ToList();
        Assert.Contains(counted, copy => copy.Vault == _site.Far && now - copy.Line.Time <= Rpo);
        foreach (var (vault, line) in counted)
            await ExpectRestoreAsync(vault, line);
    }

    private async Task<SnapshotLine> BackUpAsync()
    {
        var id = await _site.BackUpAsync();
        var snapshot = Assert.Single(await SnapshotsAsync(_site.Near), snapshot => snapshot.Id == id);
        _digests[snapshot.Time] = SourceTree.DigestOf(_site.Source);
        return snapshot;
    }

    private async Task ExpectRestoreAsync(string vault, SnapshotLine snapshot) =>
        Assert.Equal(_digests[snapshot.Time], await _site.RestoreAsync(vault, snapshot.Id));

    private async Task<SnapshotLine[]> SnapshotsAsync(string vault) => (await _site.ListAsync(vault)).Decompress();
}
