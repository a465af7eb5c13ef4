using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Workers.FleetClient;

/// <summary>Polls the fleet server, runs the jobs that it hands out, and reports them.</summary>
internal sealed class MachineRunner(
    MachineDirectory directory,
    WorkerEnvironment environment,
    Action<string> info,
    Action<string> warn
)
{
    private static readonly TimeSpan FirstProgress = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LastReportLimit = TimeSpan.FromSeconds(5);

    private TimeSpan _pollInterval = TimeSpan.FromMinutes(1);
    private string? _unsentResult;

    private PollTokenFile PollToken => field ??= new(directory, warn);

    private TimeProvider Time => environment.Time;

    /// <summary>Polls until cancelled. An error is logged once, and again only when it changes.</summary>
    public async Task RunContinuouslyAsync(Action<HoldfastException> onError, CancellationToken cancellationToken)
    {
        directory.ReadConfig();
        string? lastError = null;
        while (true)
        {
            try
            {
                await RunDueJobsAsync(cancellationToken);
                if (lastError is not null)
                    info("Polling works again.");
                lastError = null;
            }
            catch (HoldfastException error) when (error.Code != "fleet.not-enrolled")
            {
                if (error.Message != lastError)
                    onError(error);
                lastError = error.Message;
            }

            // The jitter spreads machines that started together.
            await Task.Delay(_pollInterval * (0.9 + (Random.Shared.NextDouble() / 5)), Time, cancellationToken);
        }
    }

    /// <summary>Runs jobs until none is due, and returns their exit codes.</summary>
    /// <exception cref="HoldfastException"><c>fleet.busy</c>, or an error of the configuration or connection.</exception>
    public async Task<List<int>> RunDueJobsAsync(CancellationToken cancellationToken)
    {
        var config = directory.ReadConfig();
        using var held = directory.TryLock()
            ?? throw new HoldfastException(ErrorKind.Conflict, "fleet.busy", "Another run is in progress.");

        // Before any request, because a stopped service must not wait for the server.
        if (await new RunJournal(directory, warn).RecoverAsync(config, Time) is var (killed, report))
            SaveResult(killed, MachineJob.Failed, report);
        List<int> exits = [];
        while (true)
        {
            using var connection = directory.Connect(config);
            await ReportAsync(connection, cancellationToken);
            var job = await PollAsync(connection, config, cancellationToken);
            if (job["run"] is not { } id)
                return exits;

            exits.Add(await RunAsync(connection, id, new(job, directory, config, environment), cancellationToken));
            info($"Run {id} ({job["kind"]}) ended with exit code {exits[^1]}.");
            if (cancellationToken.IsCancellationRequested)
            {
                using var limit = new CancellationTokenSource(LastReportLimit, Time);
                await ReportAsync(connection, limit.Token);
                cancellationToken.ThrowIfCancellationRequested();
            }

            config = directory.ReadConfig();
        }
    }

    private async Task<KeyValueLines> PollAsync(
        FleetConnection connection,
        MachineConfig config,
        CancellationToken cancellationToken
    )
    {
        var trusted = Sha256(directory.Read(MachineDirectory.Authorities));
        var request =
            $"{MachineEnrollment.Describe(config.Allowed)}ca-sha256 {trusted}\npoll-token {PollToken.Read()}\n";
        var answer = new KeyValueLines(await connection.SendAsync("/v1/poll", request, cancellationToken));
        if (answer["poll-token"] is { } token)
            PollToken.Write(token);
        if (answer["notice"] is { } notice)
            warn(notice);
        if (answer.Number("poll-seconds") is { } seconds)
            _pollInterval = TimeSpan.FromSeconds(Math.Clamp(seconds, 1, 3600));
        if (answer["ca-sha256"] == trusted)
            return answer;

        try
        {
            var authorities = await connection.SendAsync("/v1/ca", null, cancellationToken);
            if (answer["ca-sha256"] == Sha256(authorities))
                directory.Write(MachineDirectory.Authorities, authorities);
        }
        catch (HoldfastException error)
        {
            warn($"The server's new CA could not be fetched. {error.Message}");
        }

        return answer;
    }

    private async Task<int> RunAsync(
        FleetConnection connection,
        string id,
        MachineJob job,
        CancellationToken cancellationToken
    )
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var ended = new CancellationTokenSource();
        var reporting = ReportProgressAsync(connection, id, job.Report, cancel, ended.Token);
        var exit = await Task.Run(() => job.RunAsync(cancel.Token), CancellationToken.None);
        await ended.CancelAsync();
        await reporting;
        SaveResult(id, exit, job.Report);
        return exit;
    }

    private void SaveResult(string id, int exit, JobReport report)
    {
        _unsentResult = $"run {id}\nexit {exit}\n{report}";
        try
        {
            directory.Write(MachineDirectory.Result, _unsentResult);
        }
        catch (HoldfastException error)
        {
            // On a full disk, the run would otherwise count as interrupted and be repeated at every poll.
            warn($"The result is kept only in memory. {error.Message}");
        }
    }

    private async Task ReportProgressAsync(
        FleetConnection connection,
        string id,
        JobReport report,
        CancellationTokenSource job,
        CancellationToken ended
    )
    {
        for (var pause = FirstProgress; !ended.IsCancellationRequested; pause = ProgressInterval)
        {
            try
            {
                await Task.Delay(pause, Time, ended);
                var answer = new KeyValueLines(
                    await connection.SendAsync($"{RunPath(id)}/progress", report.Status, ended)
                );
                if (answer["cancel"] != "yes" || job.IsCancellationRequested)
                    continue;
                report.Log("The server cancelled the job.");
                await job.CancelAsync();
            }
            catch (Exception error)
                when (error is HoldfastException or OperationCanceledException or HttpRequestException)
            {
                // The job outlasts a failover of the server, and reports its own errors.
            }
        }
    }

    // A poll would end the run as interrupted, so nothing else happens until the server has the result.
    private async Task ReportAsync(FleetConnection connection, CancellationToken cancellationToken)
    {
        if (_unsentResult is null && !directory.Has(MachineDirectory.Result))
            return;

        try
        {
            if (
                (_unsentResult ?? directory.Read(MachineDirectory.Result)).Split('\n', 3)
                is [['r', 'u', 'n', ' ', .. var id], ['e', 'x', 'i', 't', ' ', .. var exit], var log]
            )
                await connection.SendAsync($"{RunPath(id)}/result?exit={exit}", log, cancellationToken);
            else
                warn($"{directory[MachineDirectory.Result]} was damaged, so its run counts as interrupted.");
        }
        catch (HoldfastException error)
            when (error.Kind is ErrorKind.Invalid or ErrorKind.NotFound or ErrorKind.Conflict)
        {
            warn($"A result was rejected. {error.Message}");
        }

        _unsentResult = null;
        if (directory.Has(MachineDirectory.Result))
            File.Delete(directory[MachineDirectory.Result]);
    }

    private static string RunPath(string id) => $"/v1/runs/{Uri.EscapeDataString(id)}";

    private static string Sha256(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
