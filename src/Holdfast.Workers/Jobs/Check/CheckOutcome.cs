using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;

namespace Holdfast.Workers.Jobs;

/// <summary>Writes the log and the result of a check job.</summary>
internal sealed class CheckOutcome(Action<string> log)
{
    private const int ErrorsInReason = 3;

    public void Warn(string warning) => log($"warning: {warning}");

    public WorkerMessage.Result Report(HealReport report, TimeSpan elapsed, DateTimeOffset? readUntil)
    {
        var (before, after, errors) = (report.Before, report.After.WithLogGaps(), report.After.Errors());
        var problems = after.Problems.Select(problem => problem.ToString());
        foreach (var line in report.Lines().Concat(problems).Concat(after.Losses.SelectMany(loss => loss.Lines())))
            log(line);
        Dictionary<string, long> figures = new()
        {
            ["snapshots"] = after.Snapshots,
            ["packs"] = after.Packs,
            ["packsRead"] = before.PacksRead,
            ["packsTrusted"] = before.PacksTrusted,
            ["bytesRead"] = before.BytesRead,
            ["bytesUnused"] = after.UnusedBytes ?? 0,
            ["milliseconds"] = (long)elapsed.TotalMilliseconds,
            [CheckJob.ErrorsFigure] = errors.Count,
        };
        if (readUntil is { } until)
            figures[CheckJob.ReadUntilFigure] = until.ToUnixTimeSeconds();
        if (!before.IsSound)
        {
            figures[CheckJob.HealedFigure] = report.ErrorsHealed;
            figures["bytesHealed"] = report.Bytes;
            figures["snapshotsAffected"] = after.Losses.Count;
        }

        var gaps = after.LogGaps();
        if (gaps.Count > 0)
            figures["logGaps"] = gaps.Count;
        WorkerMessage.Result result = after.IsSound
            ? new(Completed: true, Summarize(report) + (gaps is [var first, ..] ? $". {first.Message}" : ""))
            : new(Completed: false, Summarize(errors, report.After.DamageErrors > 0), ErrorClass.Permanent);
        return result with { Figures = figures.ToImmutableSortedDictionary(StringComparer.Ordinal) };
    }

    private static string Summarize(HealReport report) =>
        (report.Before.IsSound ? "" : $"healed {Plural.Of(report.ErrorsHealed, "error")}; now ")
        + $"no errors in {Plural.Of(report.After.Snapshots, "snapshot")} and {Plural.Of(report.After.Packs, "pack")}, "
        + $"of which {Plural.Of(report.Before.PacksRead, "was", "were")} read";

    private static string Summarize(IReadOnlyList<VaultProblem> errors, bool isDamaged) =>
        (isDamaged ? "the vault is damaged: " : "parts of the vault cannot be read: ")
        + string.Join("; ", errors.Take(ErrorsInReason))
        + (errors.Count > ErrorsInReason ? $"; and {errors.Count - ErrorsInReason} more" : "");
}
