using System.Globalization;
using Holdfast.Reliability.Tests.Programs;
using Xunit.Abstractions;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>Its area makes choices that nobody has tried yet; HOLDFAST_SEED makes those of an earlier run again.</summary>
[Tier(Tier.Integration), Area(Area.BackupCampaigns)]
public sealed class RefereeTests(ITestOutputHelper output)
{
    private static readonly int Rounds = Tier.Rounds(inGate: 4, inArea: 60);

    [RootFact]
    [Slow]
    public async Task Restic_and_we_make_keep_and_restore_the_same_whatever_is_in_the_tree()
    {
        var seed = Environment.GetEnvironmentVariable("HOLDFAST_SEED") is { Length: > 0 } given ? int.Parse(given, CultureInfo.InvariantCulture) : Tier.IsLong ? Random.Shared.Next() : 1;
        output.WriteLine($"HOLDFAST_SEED={seed}");
        using var referee = new Referee(seed, output);
        await referee.PrepareAsync();

        for (var number = 0; number < Rounds; number++) await referee.RoundAsync(number);
    }

    [Fact]
    public async Task Excluded_files_block_only_the_file_in_whose_place_they_are_and_its_links()
    {
        using var folder = new TempDirectory();
        var (vault, source, target) = ($"{folder.Path}/vault", $"{folder.Path}/source", $"{folder.Path}/target");
        const string Create = """
            mkdir -p "$0" "$1$0"/{a,extra,gone}
            cd "$0"; echo a >a; ln a b; echo new >c
            cd "$1$0"; touch {a,extra}/{x.iso,other}; echo old >c
            """;
        TestProcess.Run("/bin/bash", "-ec", Create, source, target);
        await new VaultFolder(vault).InitAsync();
        await Tools.SucceedAsync("backup", "--vault", vault, "--exclude", "*.iso", source);

        var (kept, failed) = await MirrorCheck.RunAsync(vault, "latest", source, target, $"{folder.Path}/empty");

        Assert.Equal(["a/x.iso", "extra/x.iso"], kept);
        Assert.Equal(["a", "b"], failed);
    }
}
