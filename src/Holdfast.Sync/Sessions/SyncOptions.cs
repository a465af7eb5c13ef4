using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Selecting;

namespace Holdfast.Sync.Sessions;

/// <summary>An endpoint of a session.</summary>
/// <param name="Name">Its name in messages and status: unique, and the same in every session of this sync.</param>
/// <param name="ConnectAsync">
/// Makes a new, unopened connection, which the session disposes. The message of its exception is the wait reason.
/// </param>
public sealed record SessionEndpoint(string Name, Func<CancellationToken, Task<ISyncEndpoint>> ConnectAsync)
{
    /// <summary>Gets the ID under which its peers remember it, if any. With a new ID, it is a stranger.</summary>
    public string? Membership { get; init; }
}

/// <summary>What a <see cref="SyncSession"/> does.</summary>
public sealed record SyncOptions
{
    public const int MaxEndpoints = 16;

    /// <summary>Gets 2 to 16 endpoints. Under a one-way rule, the first is the source.</summary>
    public required IReadOnlyList<SessionEndpoint> Endpoints { get; init; }

    public required SyncRule Rule { get; init; }

    /// <summary>Gets the sync's name. Without one, there must be two endpoints, and it is derived from their roots.</summary>
    public string? SyncId { get; init; }

    /// <inheritdoc cref="OpenRequest.Epoch"/>
    public long Epoch { get; init; }

    /// <summary>Gets whether missing roots are created. The first endpoint's never is. The default is true.</summary>
    public bool CreateRoots { get; init; } = true;

    /// <summary>Gets the limit on transferred content for the whole session, in bytes per second; null for none.</summary>
    public long? BandwidthLimit { get; init; }

    /// <summary>Gets rsync's rules, if any apply. Only those for both sides suit a multi-way sync.</summary>
    public TransferRules? Transfer { get; init; }

    public BrakeOptions Brake { get; init; } = new();

    public AccessRules Access { get; init; } = AccessRules.Names;

    /// <summary>Gets whether owners and top folders may change without a hold, when the access rules change.</summary>
    public bool AcceptsAccessChange { get; init; }

    /// <summary>Gets the longest pause between connection attempts. The default is 1 second.</summary>
    public TimeSpan MaxReconnectDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the first pause before failed paths are retried. It doubles up to 60 times this value.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets a callback for each applied action. It must be quick; calls may overlap.</summary>
    public Action<SyncAction>? OnAction { get; init; }

    /// <summary>Gets a callback for each failure or warning, called once per path and cause.</summary>
    public Action<SyncFailure>? OnFailure { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
