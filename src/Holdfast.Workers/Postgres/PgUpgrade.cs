using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Processes;

namespace Holdfast.Workers.Postgres;

/// <summary>Runs <c>pg_upgrade</c> in copy mode, which leaves the old database usable (ADR 107).</summary>
internal sealed class PgUpgrade(MemberRequest request, MemberStorage directory)
{
    private const int MaxCauseLength = 700;

    private UpgradeTarget Target => request.Target!;

    private string NewData => Path.Combine(directory.Side, "upgrade");

    private MemberPrograms Old => field ??= MemberPrograms.Of(directory.Data, request.Bin);

    private MemberPrograms New => field ??= MemberPrograms.OfVersion($"{Target.Major}", Target.Bin);

    /// <summary>Checks the running server, which must be in this process's PID namespace to be recognized as running.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (directory.State is not DataDirectoryState.Ready)
            throw directory.Refusal();
        MemberStorage.Delete(NewData);
        if (FindObstacle() is { } obstacle)
            throw Failed($"The data directory '{directory.Data}' cannot be upgraded, because {obstacle}.");

        var isKept = false;
        try
        {
            var control = await Old.ReadControlAsync(directory.Data, cancellationToken);
            string[] checksums =
                control.HasChecksums ? ["--data-checksums"]
                : Target.Major >= 18 ? ["--no-data-checksums"]
                : [];

            // From version 16 on, pg_upgrade takes the locale from the old database.
            string[] locale = Target.Major >= 16 ? ["--encoding=UTF8", "--locale=C"] : Target.Locale;
            await New.RunAsync(
                "initdb",
                [
                    "-D",
                    NewData,
                    $"--wal-segsize={control.SegmentBytes >> 20}",
                    "--auth=reject",
                    .. checksums,
                    .. locale,
                ],
                cancellationToken
            );
            await RunPgUpgradeAsync(control, ["--check"], cancellationToken);
            isKept = !Target.IsDryRun;
        }
        finally
        {
            if (!isKept)
                MemberStorage.Delete(NewData);
        }
    }

    public async Task<UpgradedCopy> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var old = await Old.ReadControlAsync(directory.Data, cancellationToken);
            await RunPgUpgradeAsync(old, [$"--jobs={Environment.ProcessorCount}"], cancellationToken);

            // pg_upgrade resets the limits in the control file, from which a member takes those that the role omits.
            await New.RunSqlAsync(NewData, "template1", "", cancellationToken, like: old);
            return KeptCopies.Add(directory, NewData, await New.ReadControlAsync(NewData, cancellationToken));
        }
        finally
        {
            MemberStorage.Delete(NewData);
        }
    }

    private static HoldfastException Failed(string message) =>
        new(ErrorKind.Conflict, "database.upgrade-failed", message);

    private string? FindObstacle()
    {
        // pg_upgrade puts these paths into shell commands.
        if ((directory.Data + Target.Bin + Old.Bin).AsSpan().ContainsAny("\"$`\\"))
            return "its path or that of the programs contains a quote, '$' or a backslash";
        return KeptCopies.WhyNoSecondCopy(directory);
    }

    private async Task RunPgUpgradeAsync(ControlData old, string[] options, CancellationToken cancellationToken)
    {
        KeptCopies.CopyConfiguration(directory, NewData);

        // Private, and short enough for a socket's path.
        var work = Directory.CreateTempSubdirectory("holdfast-upgrade-").FullName;
        try
        {
            await File.WriteAllTextAsync($"{work}/pg_hba.conf", "local all all trust\n", cancellationToken);
            string[] arguments =
            [
                $"--old-bindir={Old.Bin}",
                $"--new-bindir={New.Bin}",
                $"--old-datadir={directory.Data}",
                $"--new-datadir={NewData}",
                $"--socketdir={work}",
                $"--old-options={ServerOptions(work, "old", directory.Data, old)}",
                $"--new-options={ServerOptions(work, "new", NewData, old)}",
                .. options,
            ];
            var sessions = PostgresSessionSettings.ForTools(MemberPrograms.MajorOf(directory.Data));
            var result = await MemberPrograms.TryAsync(
                $"{New.Bin}/pg_upgrade",
                arguments,
                new(),
                work,
                cancellationToken,
                PostgresSessionSettings.ToOptions(sessions)
            );
            if (result.ExitCode != 0)
                throw Failed($"pg_upgrade failed: {Explain(result, work)}");
        }
        finally
        {
            MemberStorage.Delete(work);
        }
    }

    // The old server's WAL must stay until it is archived and its standbys have it.
    private string ServerOptions(string work, string name, string data, ControlData old)
    {
        var own = Path.Combine(data, "postgresql.conf").Replace("'", "''", StringComparison.Ordinal);
        File.WriteAllText($"{work}/{name}.conf", $"include_if_exists = '{own}'\n{Target.Parameters}\n");
        string[] settings =
        [
            $"config_file={work}/{name}.conf",
            $"hba_file={work}/pg_hba.conf",
            "archive_mode=off",
            "logging_collector=off",
            "ssl=off",
            "synchronous_standby_names=",
            "wal_log_hints=on",
            $"wal_keep_size={(data == NewData ? "0" : "1TB")}",
            .. MemberPrograms.SettingsOf(old),
        ];
        return string.Join(' ', settings.Select(setting => $"-c {setting}"));
    }

    /// <summary>The failed check, with the start of the report or the server's errors, whose files are about to be deleted.</summary>
    private string Explain(ProcessResult result, string work)
    {
        var lines = (result.Output + result.Errors)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(line => !line.EndsWith(" ok", StringComparison.Ordinal) && line[0] is not ('-' or '/'))
            .Where(line => !line.StartsWith("Performing", StringComparison.Ordinal) && line != "Failure, exiting");
        var files = ((string[])[work, Path.Combine(NewData, "pg_upgrade_output.d")])
            .Where(Directory.Exists)
            .SelectMany(root => Directory.EnumerateFiles(root, "*", SearchOption.AllDirectories))
            .ToLookup(Path.GetExtension);
        var details = files[".txt"]
            .SelectMany(File.ReadLines)
            .Concat(files[".log"].SelectMany(File.ReadLines).Where(IsError).Distinct());
        return Shorten(lines) + " " + Shorten(details);

        // A check of a running server first tries to start it.
        static bool IsError(string line) =>
            ((string[])["FATAL:", "error:", "unrecognized"]).Any(word => line.Contains(word, StringComparison.Ordinal))
            && !line.Contains("postmaster.pid", StringComparison.Ordinal);

        static string Shorten(IEnumerable<string> text)
        {
            var words = text.Take(MaxCauseLength)
                .SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            var joined = string.Join(' ', words);
            return joined.Length <= MaxCauseLength ? joined : joined[..MaxCauseLength] + "…";
        }
    }
}
