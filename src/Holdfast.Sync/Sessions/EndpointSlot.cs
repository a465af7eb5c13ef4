using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Holdfast.Sync.Accounts;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>An endpoint's place in a session. It outlasts connections, and makes a new one when one is lost.</summary>
internal sealed class EndpointSlot(SessionContext context, SessionEndpoint endpoint, int index)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(50);

    // A connection that fails sooner does not restart the backoff, because each new one may cost a full scan.
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(5);

    private readonly Signal _reconnect = new(context.Options.Time);
    private volatile Connection? _current;
    private volatile Exception? _failure;
    private volatile bool _hasGivenUp;

    public string Name => endpoint.Name;

    public string? Membership => endpoint.Membership;

    public int Index => index;

    public Connection? Current => _current;

    public EndpointDescription? Description { get; private set; }

    /// <summary>Gets why the last connection or attempt failed, until another one has been opened and scanned.</summary>
    public string? WaitReason => (_current is { IsScanned: true } current ? current.Failure : _failure)?.Message;

    public bool HasAnswered => Description is not null || (_failure is { } failure && !SessionContext.IsFatal(failure));

    /// <summary>Gets when it last stopped being usable.</summary>
    public TimeSpan DownSince { get; private set; }

    /// <summary>Gets or sets the root whose index this session has rebuilt, and which it therefore knows.</summary>
    public EndpointDescription? Rebuilt { get; set; }

    public LossWindow Losses { get; } = new(context);

    public FailedPaths FailedPaths { get; } = new();

    /// <summary>Gets the paths that are being written, each with its link, so that only one link sends a file.</summary>
    public ConcurrentDictionary<SyncPath, object> Claims { get; } = new();

    public void Reconnect() => _reconnect.Set();

    /// <param name="validate">Checks a new connection before anybody uses it.</param>
    public async Task RunAsync(Action<Connection> validate, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; )
        {
            var reconnect = _reconnect.Next;
            Exception? failure;
            try
            {
                await using var connected = await endpoint.ConnectAsync(cancellationToken);
                var description = await connected.DescribeAsync(cancellationToken);
                var mapped = new MappedEndpoint(
                    connected,
                    description,
                    context.Accounts,
                    index > 0,
                    WarnOfMissing,
                    context.Options.Time
                );
                using var connection = new Connection(context, this, mapped, description, cancellationToken);
                validate(connection);
                (_current, Description) = (connection, description);
                context.Changed.Set();
                var start = context.Now;
                failure = await connection.RunAsync();
                if (connection.IsScanned)
                    (failures, DownSince) = (context.Now - start > StableTime ? 0 : failures, context.Now);
                (_failure, _current) = (failure, null);
            }
            catch (Exception exception)
            {
                _failure = failure = exception;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (failure is not null && SessionContext.IsFatal(failure))
                ExceptionDispatchInfo.Throw(failure);
            _hasGivenUp = failure is not null && !context.IsResident;
            context.Changed.Set();
            if (_hasGivenUp)
                return;
            if (failure is null)
                continue;

            var delay = SessionContext.Backoff(++failures, FirstDelay, context.Options.MaxReconnectDelay);
            await _reconnect.WaitAsync(reconnect, delay, cancellationToken);
        }
    }

    /// <summary>Throws the endpoint's error if a one-off run has given up on it.</summary>
    public void ThrowIfGivenUp()
    {
        if (_hasGivenUp)
            ExceptionDispatchInfo.Throw(_failure!);
    }

    private void WarnOfMissing(SyncAccount account) =>
        context.Log.Warn(Name, SyncPath.Root, SessionProblems.AccountMissing(account));
}
