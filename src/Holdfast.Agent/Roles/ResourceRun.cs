using Holdfast.Agent.Resources;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Roles;

/// <summary>One start of one resource.</summary>
internal sealed class ResourceRun(ResourceSpec spec, IResource resource, CancellationToken abandoned)
{
    private CancellationTokenSource _changed = new();
    private bool _wasReserved;

    public ResourceSpec Spec { get; private set; } = spec;

    public IResource Resource { get; private set; } = resource;

    /// <summary>Gets whether it is a disk that refuses what others write. One that does so no more fails its check, and starts anew.</summary>
    public bool IsReserved => _wasReserved || Resource.IsReserved;

    /// <summary>Gets what is cancelled at the next change. Read it before what may change.</summary>
    public CancellationToken Changed => Volatile.Read(ref _changed).Token;

    public TimeSpan StartTimeout => Resource.StartTimeout ?? Spec.StartTimeout;

    public CancellationTokenSource Stop { get; } = LinkUntilCancelled(abandoned);

    public Task Watch { get; set; } = Task.CompletedTask;

    public bool IsSettling { get; set; }

    public string LastProblem { get; set; } = "";

    public void Update(ResourceSpec changed, IResource with)
    {
        (Spec, Resource, _wasReserved) = (changed, with, IsReserved);
        Interlocked.Exchange(ref _changed, new()).Cancel();
    }

    // An ordinary linked source stays registered with the role until it is disposed, so each restart would leave one.
    private static CancellationTokenSource LinkUntilCancelled(CancellationToken abandoned)
    {
        var stop = new CancellationTokenSource();
        var link = abandoned.UnsafeRegister(_ => stop.Cancel(), null);
        stop.Token.UnsafeRegister(_ => link.Unregister(), null);
        return stop;
    }
}
