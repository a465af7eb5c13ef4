using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Syncs;

namespace Holdfast.Workers.Jobs;

/// <summary>A worker's side of its talk with the agent: JSON lines. Safe to use from several threads.</summary>
internal sealed class WorkerTalk(WorkerEnvironment environment)
{
    private static readonly TimeSpan ProgressPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestQuestion = TimeSpan.FromSeconds(10);
    private readonly WorkerLog _log = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<string, WorkerAnswer> _claims = new(StringComparer.Ordinal);
    private readonly Dictionary<string, bool> _parties = new(StringComparer.Ordinal);
    private readonly Dictionary<int, WorkerAnswer> _freezes = [];
    private int _freezeRequests;
    private TaskCompletionSource _heard = NewSignal();
    private long _lastProgress;
    private int _told;
    private int _recorded;
    private string? _late;
    private bool _isOver;
    private bool _tellsPhases;

    /// <summary>Gets or sets what has to be so before a snapshot is claimed; it throws when it is not.</summary>
    public Action BeforeClaim { get; set; } = () => { };

    public Func<string, string?> Environment => environment.Variable;

    /// <summary>Gets the socket on which the agent configures a sync's session; null for other kinds.</summary>
    public string? SyncSocket => environment.Variable(SyncAgentLink.SocketVariable);

    /// <summary>Waits for the assignment.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.no-assignment</c>.</exception>
    public async Task<WorkerAssignment> AssignmentAsync(CancellationToken stop)
    {
        try
        {
            // Reading the console blocks its thread and knows no token.
            if (await Task.Run(environment.In.ReadLine, CancellationToken.None).WaitAsync(stop) is { } line && WorkerJson.ReadAssignment(line) is { } assignment)
            {
                _tellsPhases = assignment.Trace is not null;
                new Thread(Hear) { IsBackground = true, Name = "answers" }.Start();
                return assignment;
            }
        }
        catch (JsonException exception)
        {
            throw new HoldfastException(ErrorKind.Invalid, "worker.no-assignment", $"The assignment cannot be read: {exception.Message}", "Only the agent starts workers. Use 'holdfast job run'.", exception);
        }

        throw new HoldfastException(ErrorKind.Invalid, "worker.no-assignment", "There is no assignment on standard input.", "Only the agent starts workers. Use 'holdfast job run'.");
    }

    /// <summary>Tells how it goes; more often than once a second is not passed on.</summary>
    public void Progress(WorkerMessage.Progress progress)
    {
        lock (_gate)
        {
            if (_lastProgress != 0 && environment.Time.GetElapsedTime(_lastProgress) < ProgressPause) return;
            _lastProgress = environment.Time.GetTimestamp();
        }

        Say(progress);
    }

    /// <summary>Tells how far it is, and does not wait: what another attempt needs to go on from here. At most <see cref="JobCheckpoint.MostBytes"/>.</summary>
    public void Checkpoint(JsonElement data) => Say(new WorkerMessage.Checkpoint(data));

    /// <summary>Tells how far it is and waits until that is recorded, however long the store is away: what was only told may be lost with the node.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.late</c>: another attempt is at the run.</exception>
    public Task CheckpointAsync(JsonElement data, CancellationToken stop) =>
        RecordAsync(number => new WorkerMessage.Checkpoint(data, number), stop);

    /// <summary>Reports the restore points that it is about to forget, and waits until they are recorded.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.late</c>: another attempt is at the run.</exception>
    public Task ForgetAsync(IReadOnlyList<string> points, CancellationToken stop) =>
        RecordAsync(number => new WorkerMessage.Forget(number, points), stop);

    private async Task RecordAsync(Func<int, WorkerMessage> message, CancellationToken stop)
    {
        var number = Interlocked.Increment(ref _told);
        Say(message(number));
        await UntilAsync(() => _late is { } reason ? throw Late("Nothing more was saved", reason) : _recorded >= number || _isOver, stop);
    }

    /// <summary>Reports which vault it has opened.</summary>
    public void VaultFound(string id) => Say(new WorkerMessage.VaultFound(id));

    /// <summary>Tells a line for the job's log.</summary>
    public void Log(string text)
    {
        if (_log.IsToldNow(text)) Say(new WorkerMessage.Log(text));
    }

    /// <summary>Tells the last lines for the log, of one that was too long to tell all of it.</summary>
    public void EndLog()
    {
        foreach (var line in _log.TakeLast()) Say(new WorkerMessage.Log(line));
    }

    /// <summary>Asks to write a snapshot and waits for the answer, however long the store is away: while this process lives, so does its node's lease.</summary>
    /// <exception cref="HoldfastException">Code <c>worker.late</c>: another attempt is at the run; nothing more may be written.</exception>
    public Task ClaimAsync(string snapshot, CancellationToken stop) => PhaseAsync("claim snapshot", async () =>
    {
        BeforeClaim();
        Say(new WorkerMessage.Claim(snapshot));
        WorkerAnswer? answer = null;
        await UntilAsync(() => _claims.TryGetValue(snapshot, out answer) || _isOver, stop);
        if (answer is null) throw new HoldfastException(ErrorKind.Unavailable, "worker.no-answer", $"Snapshot {snapshot} was not written, because the agent did not confirm it.", "The run will be retried.");
        return answer.Granted ? answer : throw Late($"Snapshot {snapshot} was not written", answer.Reason);
    });

    /// <summary>Asks whether another attempt, which left a lock, is over for good. Whoever does not answer soon does not know.</summary>
    public async Task<bool> IsOverAsync(string party, CancellationToken stop)
    {
        lock (_gate) _parties.Remove(party); // What was so a moment ago may have changed.
        Say(new WorkerMessage.Party(party));
        using var limit = new CancellationTokenSource(LongestQuestion, environment.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var isOver = false;
        try
        {
            await UntilAsync(() => _parties.TryGetValue(party, out isOver) || _isOver, either.Token);
            return isOver;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return false; // The agent is being restarted, or is of an older build.
        }
    }

    /// <summary>Asks for exactly these disks to be frozen (<see cref="WorkerMessage.Freeze"/>).</summary>
    /// <exception cref="HoldfastException">Code <c>freeze.failed</c>.</exception>
    public async Task FreezeAsync(IReadOnlyList<string> mountPoints, bool begins, CancellationToken stop)
    {
        var number = Interlocked.Increment(ref _freezeRequests);
        Say(new WorkerMessage.Freeze(number, mountPoints, begins));
        WorkerAnswer? answer = null;
        await UntilAsync(() => _freezes.TryGetValue(number, out answer) || _isOver, stop);
        if (answer is not { Granted: true }) throw new HoldfastException(ErrorKind.Unavailable, "freeze.failed", $"The freeze failed: {answer?.Reason ?? "the agent did not answer"}.");
    }

    /// <summary>Does a part of the work that is a span of its own, where somebody looks on.</summary>
    /// <param name="name">Which, the same words in every run.</param>
    public async Task<T> PhaseAsync<T>(string name, Func<Task<T>> work)
    {
        if (!_tellsPhases) return await work();
        var (begun, at, failed) = (environment.Time.GetUtcNow(), environment.Time.GetTimestamp(), true);
        try
        {
            var done = await work();
            failed = false;
            return done;
        }
        finally
        {
            Say(new WorkerMessage.Phase(name, begun, environment.Time.GetElapsedTime(at).TotalMilliseconds, failed));
        }
    }

    /// <summary>Tells how it ended.</summary>
    public void Result(WorkerMessage.Result result)
    {
        EndLog();
        Say(result);
    }

    private void Say(WorkerMessage message)
    {
        var line = JsonSerializer.Serialize(message, WorkerJson.Default.WorkerMessage);
        lock (_gate)
        {
            environment.Out.WriteLine(line);
            environment.Out.Flush();
        }
    }

    private async Task UntilAsync(Func<bool> isSo, CancellationToken stop)
    {
        while (true)
        {
            Task heard;
            lock (_gate)
            {
                if (isSo()) return;
                heard = _heard.Task;
            }

            await heard.WaitAsync(stop);
        }
    }

    /// <summary>Hears answers until nobody gives any more. An agent that was restarted answers again what the one before had answered.</summary>
    private void Hear()
    {
        while (environment.In.ReadLine() is { } line)
        {
            if (Read(line) is { } answer) Note(answer);
        }

        Note(null);
    }

    private void Note(WorkerAnswer? answer)
    {
        lock (_gate)
        {
            if (answer is null) _isOver = true;
            else if (answer.Freeze is { } freeze) _freezes.TryAdd(freeze, answer);
            else if (answer.Party is { } party) _parties[party] = answer.Granted;
            else if (answer.Snapshot is { } snapshot) _claims[snapshot] = answer;
            else if (!answer.Granted) _late = answer.Reason ?? "another attempt took over the run";
            else _recorded = Math.Max(_recorded, answer.Checkpoint ?? 0);
            _heard.TrySetResult();
            _heard = NewSignal();
        }
    }

    private static WorkerAnswer? Read(string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, WorkerJson.Default.WorkerAnswer);
        }
        catch (JsonException)
        {
            return null; // Of a newer agent.
        }
    }

    private static HoldfastException Late(string what, string? reason) => new(ErrorKind.Conflict, "worker.late", $"{what}: {reason}", "Another attempt took over the run. No action is needed.");

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
