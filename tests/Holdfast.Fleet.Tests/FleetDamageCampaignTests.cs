using System.Globalization;
using System.Text;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Xunit.Abstractions;

namespace Holdfast.Fleet.Tests;

/// <summary>
/// Damages a machine's vault or its off-site copy, suspends its job and stops its copies. Whatever the server then
/// reports to coverage as a backup must restore. HOLDFAST_SEED selects other rounds.
/// </summary>
[Tier(Tier.Integration), Area(Area.BackupCampaigns), Slow]
public sealed class FleetDamageCampaignTests(ITestOutputHelper output) : OffsiteTest
{
    private const int Rounds = 16;

    // The source only gains files, so it has the data of every snapshot.
    private readonly List<string> _source = [];
    private readonly Dictionary<DateTimeOffset, int> _filesAt = [];
    private readonly Random _random = new(
        int.Parse(Environment.GetEnvironmentVariable("HOLDFAST_SEED") ?? "1", CultureInfo.InvariantCulture)
    );

    [Fact]
    public async Task What_counts_as_a_backup_restores_and_damage_heals_without_help()
    {
        var job = await DeclareDirectoryAsync() with { Retention = Job("every 1d", ("daily", "3")).Retention };
        await PutJobsAsync(job);
        var machine = await EnrollAsync();
        await RunDayAsync(machine, days: 1);
        await RunDayAsync(machine, days: 1);
        for (var round = 0; round < Rounds; round++)
        {
            var (isSuspended, isCutOff, logins) = (
                _random.Next(4) == 0,
                _random.Next(4) == 0,
                Server.Services.Jobs.Logins
            );
            output.WriteLine($"Round {round}: suspended {isSuspended}, copies stopped {isCutOff}");
            await PutJobsAsync(job with { Suspended = isSuspended });
            Server.Services.Jobs.Accept(new([], isCutOff ? new Dictionary<string, VaultLogin>() : logins));
            var needsFullRead = Damage(machine, isOffsite: _random.Next(3) == 0);
            await RunDayAsync(machine, days: needsFullRead ? 30 : 1);

            await PutJobsAsync(job);
            Server.Services.Jobs.Accept(new([], logins));
            await RunDayAsync(machine, days: 1);
            var status = await StatusAsync();
            var copy = status.Jobs[0].Copies![0];
            Assert.Equal((false, Now, Now), (status.CheckFailed, status.Jobs[0].LastBackup, copy.LastBackup));
            Assert.All(status.Errors, text => Assert.StartsWith("A repair was needed", text, StringComparison.Ordinal));
        }

        (await machine.ResticAsync("check", "--read-data")).Succeeded();
    }

    /// <returns>Whether only reading the data reveals it.</returns>
    private bool Damage(TestMachine machine, bool isOffsite)
    {
        var (root, isHidden) = (isOffsite ? Folder[Copies] : machine.VaultDirectory, false);
        string[] directories = ["data", "data", "index", "snapshots", isOffsite ? "data" : "keys"];
        foreach (var directory in _random.GetItems(directories, _random.Next(1, 4)))
        {
            var (kind, files) = (FileDamage.Kinds[_random.Next(3)], FileDamage.FilesIn(Path.Join(root, directory)));
            var (which, where) = (_random.NextDouble(), _random.NextDouble());
            if (files.Length == 0)
                continue;
            var file = files[(int)(which * files.Length)].FullName;
            output.WriteLine($"  {kind} {file}");
            FileDamage.Apply(kind, file, where);
            isHidden |= (kind, directory) == ("corrupt", "data");
        }

        return isHidden;
    }

    private async Task RunDayAsync(TestMachine machine, int days)
    {
        Advance(days);
        await Server.Maintenance.CheckAsync(default);
        await VerifyServerAsync(machine);
        await Server.Maintenance.RepairAsync(default);
        await VerifyServerAsync(machine);
        if ((await machine.PollAsync())["run"].FirstOrDefault() is { } run)
            await BackUpSourceAsync(machine, run);
        await Server.Maintenance.CheckAsync(default);
        await Server.Maintenance.RepairAsync(default);
        await Server.Maintenance.CopyAsync(default);
        await Server.Maintenance.CopyAsync(default);

        // Otherwise a snapshot could expire here while its only other copy is damaged.
        if ((await StatusAsync()).Jobs[0].Copies is [{ Error: null }])
            await Server.Maintenance.PruneAsync(default);
        await Server.Maintenance.CopyAsync(default);
        await VerifyCopyAsync();
        await VerifyServerAsync(machine);
    }

    private async Task BackUpSourceAsync(TestMachine machine, string run)
    {
        _source.Add(_random.GetHexString(_random.Next(100, 3000)));
        _filesAt[Now] = _source.Count;
        await using var vault = await machine.OpenAsync();
        await vault.LoadIndexAsync(default);
        List<Node> files = [];
        foreach (var (number, content) in _source.Index())
            files.Add(await TestMachine.FileAsync(vault, $"{number:d3}", content));
        var snapshot = await TestMachine.SnapshotAsync(vault, (await new Tree(files).SaveAsync(vault, default)).Id);
        await machine.ReportAsync(run, 0, TestMachine.Summary(snapshot));
    }

    private async Task VerifyServerAsync(TestMachine machine)
    {
        if (await StatusAsync() is not { CheckFailed: false, Jobs: [{ LastBackup: { } time }] })
            return;
        var id = (await machine.Http.GetStringAsync("/v1/latest")).Split()[1];
        await using var vault = await machine.OpenAsync(onDisk: true);
        await VerifyAsync(vault, await SnapshotFiles.LoadAsync(vault, id, default), time);
    }

    private async Task VerifyCopyAsync()
    {
        if ((await StatusAsync()).Jobs[0].Copies is not [{ Error: null, LastBackup: { } time }])
            return;
        await using var vault = await OpenAsync(Copies);
        var copies = await SnapshotFiles.ListAsync(vault, null, default);
        await VerifyAsync(vault, copies.Single(copy => copy.Time == time), time);
    }

    private async Task VerifyAsync(VaultRepository vault, Snapshot snapshot, DateTimeOffset time)
    {
        await vault.LoadIndexAsync(default);
        using var restored = new MemoryStream();
        foreach (var file in (await Tree.LoadAsync(vault, snapshot.Tree, default)).Nodes)
            await TreeDump.WriteFileAsync(vault, file, restored, default);
        Assert.Equal(string.Concat(_source.Take(_filesAt[time])), Encoding.UTF8.GetString(restored.ToArray()));
    }
}
