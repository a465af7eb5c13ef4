using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Jobs;

namespace Holdfast.Contracts.Helpers.Syncs;

/// <summary>The whole configuration of a session. It is sent after connecting and whenever it changes.</summary>
/// <param name="Sync">The sync's name, which is the ID of its indexes.</param>
/// <param name="ListenAddress">Where to listen, on the first free port from <see cref="SyncSpec.FirstPort"/>.</param>
/// <param name="Epoch">
/// 0 until the worker's first report is stored, and always in a trial. A session must not open an endpoint for writing
/// with 0, and restarts when the epoch or <paramref name="Spec"/> changes.
/// </param>
/// <param name="Peers">The endpoints, in the order of <paramref name="Spec"/>.</param>
/// <param name="Held">What the brake held before, possibly on another node.</param>
/// <param name="Decision">The answer to <paramref name="Held"/>. It stays until the worker releases that ID.</param>
/// <param name="IsUpgrading">Whether an endpoint may run a build that knows accounts only by number.</param>
public sealed record SessionConfig(
    string Sync,
    SyncSpec Spec,
    string ListenAddress,
    long Epoch,
    IReadOnlyList<SessionPeer> Peers,
    long? BytesPerSecond = null,
    HeldChange? Held = null,
    BrakeDecision? Decision = null,
    bool IsUpgrading = false
);

/// <param name="Fingerprint">
/// The only certificate to admit as this endpoint, or null. When it changes, the old connection must be closed.
/// </param>
/// <param name="WaitReason">Why there is no fingerprint, or the problem that its worker reports.</param>
public sealed record SessionPeer(
    string Name,
    string? Node,
    string? Fingerprint,
    string? WaitReason,
    string? LockProblem = null
);

/// <summary>The whole configuration of an endpoint's worker. Only <paramref name="Session"/> changes.</summary>
/// <param name="IsTrial">Whether it serves a test or preview, and must refuse everything but a dry run.</param>
/// <param name="Disks">The role's disks, which it must hold before it opens <paramref name="Path"/>.</param>
/// <param name="Session">Whom to connect to, or null. When it changes, the old connection must be closed.</param>
public sealed record EndpointConfig(
    string Sync,
    string Endpoint,
    string Node,
    string Path,
    SyncSpec Spec,
    bool IsTrial,
    IReadOnlyList<NeededDisk> Disks,
    SessionAddress? Session
);

public sealed record SessionAddress(string Host, int Port, string Fingerprint);

/// <summary>The state of an endpoint's worker.</summary>
/// <param name="Fingerprint">That of its certificate.</param>
/// <param name="Epoch">The highest that the tree has stored, if known. The agents raise the session's above it.</param>
/// <param name="Problem">Why it cannot reach the session or use its directory.</param>
/// <param name="Detection">How it detects changes: fanotify, inotify or polling.</param>
/// <param name="LockProblem">Why it syncs without the configured locking.</param>
public sealed record EndpointReport(
    string Fingerprint,
    long Epoch = 0,
    string? Problem = null,
    string? Detection = null,
    string? LockProblem = null
);
