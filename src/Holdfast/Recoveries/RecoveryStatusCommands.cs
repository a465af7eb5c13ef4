using System.CommandLine;
using Holdfast.Blocks.Overlays;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary><c>holdfast recovery list</c> and <c>holdfast recovery show</c></summary>
internal static class RecoveryStatusCommands
{
    public static Verb List()
    {
        var client = new RecoveryClient();
        var verb = new Verb("list", "List the recoveries of this machine or cluster.", "holdfast recovery list");
        return client
            .AddTo(verb, takesName: false)
            .Does(
                async (run, cancellationToken) =>
                    run.Report.Result(await client.ListAsync(run, cancellationToken), list => Write(run.Report, list))
            );
    }

    public static Verb Show()
    {
        var client = new RecoveryClient();
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait until it is running and its hydration is complete or its mirror is ready.",
        };
        var timeout = new DurationOption("--timeout", "How long --wait waits.", TimeSpan.FromDays(1));
        var verb = new Verb(
            "show",
            "Show the location, progress and problems of a recovery.",
            "holdfast recovery show vm-3fa85f",
            "holdfast recovery show orders.data --wait"
        )
        {
            wait,
            timeout,
        };
        return client
            .AddTo(verb)
            .Does(
                async (run, cancellationToken) =>
                {
                    var recovery = await client.FindAsync(run, cancellationToken);
                    if (run.Get(wait))
                        recovery = await WaitAsync(run, client, recovery, run.Get(timeout), cancellationToken);
                    run.Report.Result(recovery, _ => Write(run.Report, recovery));
                }
            );
    }

    private static async Task<RecoveryInfo> WaitAsync(
        Invocation run,
        RecoveryClient client,
        RecoveryInfo recovery,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var time = run.Surroundings.Time;
        var start = time.GetTimestamp();
        HashSet<string> reported = [];
        var hadMirror = false;
        while (recovery.Status is null or { Progress.IsComplete: false })
        {
            hadMirror |= recovery.HasMirror();
            RequireNoFailedMirror(recovery);
            if (recovery.State is RecoveryState.Stopped or RecoveryState.Failed)
                recovery.RequireRunning();
            foreach (var problem in (recovery.Status?.Problems ?? []).Where(one => reported.Add(one.Code)))
                run.Report.Warn($"{problem.Message} [{problem.Code}]");
            if (time.GetElapsedTime(start) >= limit)
            {
                throw new WaitTimeoutException(
                    $"The recovery {recovery.Name} is not complete after {Durations.Format(limit)}.",
                    $"It continues. See its progress: holdfast recovery show {recovery.Name}"
                );
            }

            await RecoveryClient.PauseAsync(run, cancellationToken);
            recovery = await client.RefreshAsync(run, recovery, cancellationToken)
                ?? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recovery.not-running",
                    $"The recovery {recovery.Name} ended during the wait.",
                    "To resume it, run the command that started it again."
                );
        }

        RequireNoFailedMirror(recovery);
        return !hadMirror || recovery.HasMirror()
            ? recovery
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "mirror.not-running",
                $"The mirror of {recovery.Name} was cancelled or finished by another command during the wait.",
                "Its target is a usable copy only if it was finished."
            );
    }

    private static void RequireNoFailedMirror(RecoveryInfo recovery)
    {
        if (recovery.Status?.Problems.FirstOrDefault(one => one.Code == OverlayDisk.MirrorFailedCode) is { } failure)
            throw new HoldfastException(ErrorKind.Conflict, failure.Code, failure.Message);
    }

    private static void Write(Report report, RecoveryList list)
    {
        var table = new TextTable("NAME", "KIND", "STATE", "NODE", "CHANGED", "PROGRESS", "LOCATION");
        foreach (var recovery in list.Recoveries)
        {
            table.Row(
                recovery.Name,
                KindOf(recovery),
                Phrases.Word(recovery.State),
                Phrases.OrNothing(recovery.Node),
                SizeText.Format(recovery.Status?.ChangedBytes),
                recovery.Status?.Progress is { } progress ? PercentOf(recovery, progress) : Phrases.Nothing,
                Phrases.OrNothing(recovery.Status?.Location)
            );
        }

        // A location is copied, so it must not wrap.
        if (list.Recoveries.Count > 0)
            table.Write(report.Out, report.Palette, int.MaxValue);
        else
            report.Line("No recoveries.");
        foreach (var recovery in list.Recoveries)
        {
            foreach (var problem in recovery.Status?.Problems ?? [])
                report.Warn($"{recovery.Name}: {problem.Message} [{problem.Code}]");
        }

        foreach (var warning in list.Warnings)
            report.Warn(warning.Message);
    }

    private static void Write(Report report, RecoveryInfo recovery)
    {
        var status = recovery.Status;
        Field("Name", recovery.Name);
        Field("ID", status?.Id);
        Field("Kind", KindOf(recovery));
        Field("State", Phrases.Word(recovery.State));
        Field("Reason", recovery.Reason);
        Field("Node", recovery.Node);
        Field("Role", recovery.Role);
        Field("Location", status?.Location);
        Field("Vault", recovery.Vault);
        Field("Snapshots", string.Join(", ", recovery.Snapshots));
        Field("State directory", recovery.StateDirectory);
        Field("Created", status is null ? null : Phrases.Instant(status.Created));
        Field("Changed", status?.ChangedBytes is { } changed ? SizeText.Format(changed) : null);
        if (status?.Progress is { } progress)
        {
            var sizes = $"{SizeText.Format(progress.DoneBytes)} of {SizeText.Format(progress.TotalBytes)}";
            Field("Progress", $"{progress.Activity}: {PercentOf(recovery, progress)}, {sizes}");
        }

        foreach (var disk in status?.Disks ?? [])
            Field($"Disk {disk.Number}", disk.HasOverlay ? $"overlay {disk.Path}" : disk.Path);
        if (recovery.HasMirror() && status?.Progress is { IsComplete: true })
            Field("Next step", $"holdfast recovery mirror {recovery.Name} --finish");
        Field("Database", status?.Database?.Name);
        Field("Start command", status?.Database?.StartCommand);
        Field("Backup", recovery.Backup?.Message);
        foreach (var problem in status?.Problems ?? [])
            Field("Problem", $"{problem.Message} [{problem.Code}]");

        void Field(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
                report.Line($"{name + ":", -17}{report.Name(value)}");
        }
    }

    private static string KindOf(RecoveryInfo recovery) =>
        recovery.Kind == RecoveryKind.InstantRestore ? "instant-restore" : Phrases.Word(recovery.Kind);

    private static string PercentOf(RecoveryInfo recovery, RecoveryProgress progress) =>
        progress.IsComplete
            ? (recovery.HasMirror() ? "ready to finish" : "complete")
            : $"{Math.Min(99, progress.DoneBytes * 100 / Math.Max(1, progress.TotalBytes))} %";
}
