using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;
using Policy = (Holdfast.Model.Retention.KeepRules Rules, string[] Options);

namespace Holdfast.Vault.Tests.Keeping;

/// <summary>Compares with recorded decisions of a newer restic than Debian ships. See Golden/README.md.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RecordedResticTests
{
    private const string Refused = "refused";
    private static readonly string Recording = Path.Join(AppContext.BaseDirectory, "Golden/restic-keep-decisions.txt");

    [Fact]
    public async Task Retention_keeps_and_refuses_exactly_what_restic_did()
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_RECORD_RESTIC") is { Length: > 0 } program)
            await File.WriteAllLinesAsync(Recording, await RecordAsync(program));
        var recorded = (await File.ReadAllLinesAsync(Recording))[1..];

        var decided = Cases().SelectMany(each => each.Policies.Select(policy => Decide(each.History, policy)));

        Assert.Equal(recorded, decided);
        Assert.Contains(recorded, line => line.StartsWith(Refused, StringComparison.Ordinal));
        Assert.Contains(recorded, line => line.Split(' ')[0].Contains('o', StringComparison.Ordinal));
    }

    private static IEnumerable<(List<Snapshot> History, List<Policy> Policies)> Cases()
    {
        var random = new Random(181);
        for (var number = 0; number < 25; number++)
        {
            // Distinct times: restic's order of snapshots with equal times is not defined.
            var history = KeepRefereeTests
                .RandomHistory(random, Some.Noon.AddYears(-1))
                .Take(random.Next(2, 46))
                .DistinctBy(snapshot => snapshot.Time)
                .OrderByDescending(snapshot => snapshot.Time)
                .Select((snapshot, index) => snapshot with { Id = $"{index}", Tree = Some.Id(1) })
                .ToList();
            List<Policy> policies =
            [
                .. Enumerable.Range(0, 10).Select(_ => KeepRefereeTests.RandomRules(random)),
                (
                    new()
                    {
                        Tags =
                        [
                            ["a"],
                        ],
                    },
                    ["--keep-tag", "a"]
                ),
                (new() { Weekly = KeepRules.Unlimited }, ["--keep-weekly", "unlimited"]),
            ];
            yield return (history, policies);
        }
    }

    private static string Decide(List<Snapshot> history, Policy policy)
    {
        try
        {
            var kept = ForgetPlanner
                .ByRules(history, SnapshotFilter.All, SnapshotGrouping.Default, policy.Rules, Some.Noon, TimeSpan.Zero)
                .Groups.SelectMany(group => group.Decisions)
                .Where(decision => decision.Keep)
                .ToDictionary(decision => decision.Snapshot.Id, decision => string.Join(", ", decision.Reasons));
            return Line(Marks(history, kept), policy);
        }
        catch (HoldfastException error) when (error.Code == "forget.removes-all")
        {
            return Line(Refused, policy);
        }
    }

    private static async Task<List<string>> RecordAsync(string program)
    {
        List<string> lines = [];
        foreach (var (history, policies) in Cases())
        {
            await using var restic = await Restic.StartAsync();
            restic.Program = program;
            if (lines.Count == 0)
                lines.Add((await restic.RunAsync("version")).Trim());
            var saved = await Task.WhenAll(
                history.Select(each => SnapshotFiles.SaveAsync(restic.Vault, each, default))
            );
            foreach (var policy in policies)
            {
                var (status, output, errors) = await restic.TryAsync([
                    "forget",
                    "--dry-run",
                    "--json",
                    "--no-lock",
                    .. policy.Options,
                ]);
                Assert.True(status == 0 || errors.Contains("refusing to delete", StringComparison.Ordinal), errors);
                lines.Add(Line(status == 0 ? Marks(saved, KeepRefereeTests.ReadKept(output)) : Refused, policy));
            }
        }

        return lines;
    }

    private static string Marks(IEnumerable<Snapshot> history, Dictionary<string, string> kept) =>
        string.Concat(
            history.Select(snapshot =>
                !kept.TryGetValue(snapshot.Id, out var reasons) ? '.'
                : reasons.Contains("oldest", StringComparison.Ordinal) ? 'o'
                : 'k'
            )
        );

    private static string Line(string outcome, Policy policy) => $"{outcome} {string.Join(' ', policy.Options)}";
}
