using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Cli.Recoveries;

/// <summary>
/// Reaches recoveries through the agent, and those that it does not list through this account's control sockets.
/// Each command creates its own, because an option belongs to one command.
/// </summary>
internal sealed class RecoveryClient
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _direct = [];
    private readonly HashSet<string> _seenHere = [];
    private readonly Option<bool> _local = new("--local")
    {
        Description = "Use only this machine's control sockets, without the cluster.",
    };

    private IReadOnlyList<RecoveryStatus> _runningHere = [];

    public Argument<string> Name { get; } = new("RECOVERY") { Description = "The recovery's name, ID or role." };

    public static Task PauseAsync(Invocation run, CancellationToken cancellationToken) =>
        Task.Delay(PollInterval, run.Surroundings.Time, cancellationToken);

    public Verb AddTo(Verb verb, bool takesName = true)
    {
        if (takesName)
            verb.Add(Name);
        verb.Add(_local);
        return verb;
    }

    /// <summary>Whether a listed recovery is reached without the agent.</summary>
    public bool IsDirect(RecoveryInfo recovery) => _direct.Contains(recovery.Id);

    /// <summary>Whether a recovery has answered on a control socket of this machine.</summary>
    public bool RanHere(RecoveryInfo recovery) => recovery.Status is { } status && _seenHere.Contains(status.Id);

    public async Task<RecoveryList> ListAsync(Invocation run, CancellationToken cancellationToken)
    {
        // The agent is asked last, so that it also lists a recovery that has just started.
        var survey = await run.Recoveries().Control.SurveyAsync(run.Surroundings.Time, cancellationToken);
        _runningHere = survey.Running;
        _seenHere.UnionWith(survey.Running.Select(status => status.Id));
        var cluster = await ListClusterAsync(run, cancellationToken);
        var direct = survey
            .Running.Where(status => !cluster.Recoveries.Any(one => one.Status?.Id == status.Id || Runs(one, status)))
            .Select(status => RecoveryInfo.Standalone(status, node: null))
            .ToList();
        _direct.UnionWith(direct.Select(one => one.Id));
        var silent = survey
            .Unresponsive.Where(id => !cluster.Warnings.Any(one => one.Recovery == id))
            .Select(id => RecoveryWarning.Unresponsive(id, node: null));
        return cluster with
        {
            Recoveries = [.. cluster.Recoveries, .. direct],
            Warnings = [.. cluster.Warnings, .. silent],
        };

        static bool Runs(RecoveryInfo resource, RecoveryStatus status) =>
            resource.Role is not null && resource.Name == status.Name;
    }

    public async Task<RecoveryInfo> FindAsync(Invocation run, CancellationToken cancellationToken) =>
        (await ListUntilAsync(run, list => list.Has(run.Get(Name)), cancellationToken)).Find(run.Get(Name));

    /// <summary>Lists again while a recovery has not answered and may be the one that is wanted.</summary>
    public async Task<RecoveryList> ListUntilAsync(
        Invocation run,
        Func<RecoveryList, bool> isFound,
        CancellationToken cancellationToken
    )
    {
        var start = run.Surroundings.Time.GetTimestamp();
        while (true)
        {
            var list = await ListAsync(run, cancellationToken);
            if (isFound(list) || !list.HasUnresponsive() || run.Surroundings.Time.GetElapsedTime(start) >= AnswerLimit)
                return list;
            await PauseAsync(run, cancellationToken);
        }
    }

    /// <summary>Finds a listed recovery by a directory of this machine; null if none runs there.</summary>
    public RecoveryInfo? FindRunningAt(RecoveryList list, string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return _runningHere.FirstOrDefault(one => one.StateDirectory == path || one.Location == path) is { } status
            ? list.Recoveries.FirstOrDefault(one => one.Status?.Id == status.Id)
            : null;
    }

    /// <summary>Lists a recovery again. Returns null if it has ended.</summary>
    public async Task<RecoveryInfo?> RefreshAsync(
        Invocation run,
        RecoveryInfo recovery,
        CancellationToken cancellationToken
    )
    {
        var list = await ListAsync(run, cancellationToken);
        var isInDoubt = list.Warnings.Any(warning =>
            IsDirect(recovery)
                ? warning == RecoveryWarning.Unresponsive(recovery.Id, node: null)
                : warning.Node is null || warning.Node == recovery.Node
        );
        return list.Recoveries.FirstOrDefault(one => one.Id == recovery.Id)
            ?? (isInDoubt ? recovery with { State = RecoveryState.Unknown, Status = null } : null);
    }

    /// <summary>Sends a command on the control socket, or the equivalent request to the agent.</summary>
    public async Task<Done> SendAsync<TRequest>(
        Invocation run,
        RecoveryInfo recovery,
        RecoveryCommand command,
        (Contract<TRequest, Done> Contract, TRequest Body) request,
        CancellationToken cancellationToken
    ) =>
        IsDirect(recovery)
            ? new(
                (await run.Recoveries().Control.SendAsync(recovery.Id, command, cancellationToken)).Message ?? "Done."
            )
            : await run.Agent.CallAsync(request.Contract.At(recovery.Id), request.Body, cancellationToken);

    private async Task<RecoveryList> ListClusterAsync(Invocation run, CancellationToken cancellationToken)
    {
        if (run.Get(_local) || !File.Exists(run.Socket.Path))
            return new([], [], Format: null);
        try
        {
            return await run.Agent.CallAsync(RecoveryApi.List, cancellationToken);
        }
        catch (HoldfastException error)
        {
            return error.Code == "node.unconfigured"
                ? new([], [], Format: null)
                : new([], [new(null, $"Only this machine's recoveries are known: {error.Message}")], Format: null);
        }
    }
}
