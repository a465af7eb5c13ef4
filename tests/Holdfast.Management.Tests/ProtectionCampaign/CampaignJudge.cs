using System.Text.Json;

namespace Holdfast.Management.Tests.ProtectionCampaign;

/// <summary>Compares the vault and the service's answers with the record.</summary>
internal sealed class CampaignJudge(CampaignSite site, CampaignRecord record)
{
    public async Task CheckAsync()
    {
        Assert.Equal(record.Backups.Select(backup => backup.Id).Order(), site.SnapshotFiles().Order());
        var unmanaged = site.Json("policy", "unmanaged", "--vault", "office").GetProperty("histories").EnumerateArray();
        Assert.Equal(record.Unmanaged.Count, unmanaged.Sum(history => history.GetProperty("snapshots").GetInt32()));

        var lost = CampaignRecord.Sources.Except(record.Backups.Select(backup => backup.Source)).ToList();
        await Wait.AssertAsync(async () =>
        {
            if ((await MetSourcesAsync()).Intersect(lost).FirstOrDefault() is not { } untrue)
                return;
            site.Try("coverage"); // It lists the vault.
            Assert.Fail($"The RPO of {untrue} is met, but the vault has no backup of it.");
        });
    }

    /// <summary>Restores the oldest and the newest backup of each source.</summary>
    public void CheckRestores()
    {
        site.Restic("check", "--read-data");
        var listed = JsonElement.Parse(site.Restic("snapshots", "--json")).EnumerateArray();
        Assert.Equal(
            record.Backups.Select(backup => backup.Id).Order(),
            listed.Select(one => one.GetProperty("id").GetString()).Order()
        );
        foreach (var same in record.Backups.GroupBy(backup => backup.Source))
        {
            foreach (var backup in new[] { same.First(), same.Last() }.Distinct())
                Assert.Contains($"{backup.Version}", Restore(backup));
        }
    }

    private string[] Restore(CampaignRecord.Backup backup)
    {
        var target = site.NewPath();
        if (backup.Source == CampaignRecord.Database)
        {
            string[] choice = ["--base", backup.Id, "--immediate", "--table", "version"];
            site.OnVault([
                "database",
                "dump",
                backup.Source,
                "postgres",
                .. choice,
                "--scratch",
                site.PathOf(""),
                "--output",
                target,
            ]);
            return File.ReadAllLines(target);
        }

        site.Holdfast("restore", $"{backup.Id}:{site.PathOf(backup.Source)}", "--vault", "office", "--target", target);
        return File.ReadAllLines(Path.Join(target, "version"));
    }

    private async Task<IEnumerable<string>> MetSourcesAsync() =>
        from item in (await site.Service.Admin.GetAsync("things")).EnumerateArray()
        where item.GetProperty("state").GetString() == "met"
        select Path.GetFileName(item.GetProperty("name").GetString()!);
}
