using System.Text.Json;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Workers.Postgres;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class DivergedWalTests
{
    private const string Segment = "000000010000000000000003";

    [RootFact]
    [Slow]
    public async Task A_member_with_200_directories_starts_and_retention_deletes_only_their_expired_WAL()
    {
        await using var lab = await MemberLab.StartAsync();
        var member = lab.Add("a");
        await member.CreatePrimaryAsync();
        var side = member.Data + MemberRequest.SideSuffix;
        for (var day = 0; day < 200; day++)
            Keep($"{side}/diverged-{day}", DateTimeOffset.UnixEpoch.AddDays(day));
        await File.WriteAllTextAsync($"{side}/diverged-0/rescued.sql", "INSERT");
        Directory.Move($"{side}/diverged-1", $"{side}/moved");
        Directory.CreateSymbolicLink($"{side}/diverged-1", "moved");
        Directory.Move($"{side}/diverged-2", $"{side}/diverged-2.keep");
        (await TestProcess.RunAsync("chown", "-hR", "postgres", side)).Succeeded();

        await member.RebootAsync();
        Assert.Equal(200, (await member.Server.InspectAsync(default)).Diverged.Length);
        await member.StartAsync();
        DataDirectory after;
        List<string> notes = [];
        do
        {
            after = await member.Server.ExpireDivergedWalAsync(DateTimeOffset.UnixEpoch.AddDays(199), default);
            notes.AddRange(after.Notes);
        } while (!after.Notes.IsEmpty && notes.Count < 200);

        Assert.Equal(
            ["diverged-199", "diverged-2.keep", "diverged-1"],
            after.Diverged.Select(wal => Path.GetFileName(wal.Path))
        );
        Assert.All(after.Diverged, wal => Assert.True(File.Exists($"{wal.Path}/{Segment}")));
        Assert.Equal([$"{side}/diverged-0/rescued.sql"], Directory.GetFiles($"{side}/diverged-0"));
        Assert.Equal((197, 4), (notes.Count, Directory.GetDirectories(side, "diverged-*").Length));
        Assert.NotNull(await member.Server.SampleAsync(default));
    }

    private static void Keep(string directory, DateTimeOffset at)
    {
        Directory.CreateDirectory(directory);
        File.WriteAllText($"{directory}/{Segment}", "WAL");
        File.WriteAllText(
            $"{directory}/diverged.json",
            JsonSerializer.Serialize(new(new(1, 0x3000148), 3, directory, at), MarkerJson.Default.DivergedWal)
        );
    }
}
