using Holdfast.Agent.Local;
using Holdfast.Cluster.Roles;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>One start of the role's resource: its request that the keeper make the local server the primary.</summary>
/// <param name="isAdopted">Whether an earlier agent may have promoted the server in this epoch.</param>
internal sealed class PrimaryTerm(ResourceContext context, bool isAdopted)
{
    private readonly Signal _admitted = new();
    private readonly Signal _failed = new();
    private readonly Signal _ended = new();
    private volatile string? _failure;
    private volatile bool _isEnding;
    private string? _waitingFor;

    /// <summary>Gets the context of the role, whose warrant a promotion needs.</summary>
    public ResourceContext Context => context;

    public Epoch Epoch => context.Warrant.Epoch.ToEpoch();

    public bool IsAdopted { get; } = isAdopted;

    /// <summary>Gets or sets whether a postmaster that was told to promote may still exist.</summary>
    public bool MayBeWritable { get; set; } = isAdopted;

    public bool IsActive => !_isEnding && _failure is null;

    public bool IsEnding => _isEnding && !Ended.IsCompleted;

    public string? Failure => _failure;

    public Task Admitted => _admitted.Task;

    public Task Failed => _failed.Task;

    /// <summary>Gets a task that completes when the writable server is verified gone.</summary>
    public Task Ended => _ended.Task;

    public void Admit() => _admitted.Set();

    public void Fail(string reason)
    {
        _failure ??= reason.TrimEnd('.');
        _failed.Set();
    }

    public void BeginEnding() => _isEnding = true;

    public void End() => _ended.Set();

    /// <summary>Shows in the role's status why it is not online yet.</summary>
    public void ReportWaiting(string reason)
    {
        if (_waitingFor != reason)
            context.ReportWaiting(_waitingFor = reason);
    }
}
