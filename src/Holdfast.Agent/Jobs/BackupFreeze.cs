using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Jobs;

/// <summary>
/// One freeze of a role's disks for a backup. The leash thaws each disk at the limit, whatever happens to the worker or
/// to this agent. Not thread-safe.
/// </summary>
/// <param name="units">The leash unit of each disk, by mount point.</param>
/// <param name="release">Lets other backups and rehearsals freeze the role.</param>
internal sealed class BackupFreeze(
    ILeash leash,
    Warrant warrant,
    IReadOnlyDictionary<string, string> units,
    Action release,
    TimeProvider time
)
{
    /// <summary>How long writers wait, counted from the first frozen disk.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private const string Expired = "it reached its limit of 1 s";

    private readonly List<string> _frozen = [];
    private long? _since;

    public bool IsOver { get; private set; }

    public bool HasFrozen { get; private set; }

    public bool IsExpired => Left <= TimeSpan.Zero;

    public TimeSpan Elapsed => _since is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;

    private TimeSpan Left => Limit - Elapsed;

    /// <summary>Returns the leash unit of each disk of a role, by mount point.</summary>
    public static Dictionary<string, string> UnitsOf(RoleSpec role) =>
        role
            .Resources.Where(resource => resource.Type == DiskResourceType.TypeName)
            .ToDictionary(disk => disk.RequiredText("target"), disk => $"{role.Name}/{disk.Name}");

    /// <summary>Starts the limit without freezing anything. Until the end, no one else freezes the disks.</summary>
    public void Reserve() => _since ??= time.GetTimestamp();

    /// <summary>Leaves exactly these disks frozen. None, or a failure, ends the freeze.</summary>
    /// <returns>Null if every disk stayed frozen for as long as requested; otherwise the cause.</returns>
    public async Task<string?> ChangeAsync(IReadOnlyList<string> mountPoints, CancellationToken cancellationToken)
    {
        if (IsOver)
            return Expired;
        var problem = mountPoints.FirstOrDefault(mountPoint => !units.ContainsKey(mountPoint)) is { } other
            ? $"{other} is not a disk of {warrant.Role}"
            : await FreezeAsync([.. mountPoints.Except(_frozen)], cancellationToken)
                ?? await ThawAsync([.. _frozen.Except(mountPoints)]);
        if (problem is not null || mountPoints.Count == 0)
            await EndAsync();
        return problem;
    }

    public async Task EndAsync()
    {
        if (IsOver)
            return;
        IsOver = true;
        try
        {
            await ThawAsync([.. _frozen]);
        }
        finally
        {
            release();
        }
    }

    private async Task<string?> FreezeAsync(List<string> mountPoints, CancellationToken cancellationToken)
    {
        var left = Left;
        if (mountPoints.Count > 0 && left <= TimeSpan.Zero)
            return Expired;
        var problems = await Task.WhenAll(
            mountPoints.Select(mountPoint =>
                TryAsync(async () =>
                {
                    await leash.FreezeAsync(new(units[mountPoint], warrant, left), cancellationToken);
                    lock (_frozen)
                    {
                        _frozen.Add(mountPoint);
                        HasFrozen = true;
                        _since ??= time.GetTimestamp();
                    }

                    return null;
                })
            )
        );
        return problems.FirstOrDefault(problem => problem is not null);
    }

    private async Task<string?> ThawAsync(List<string> mountPoints)
    {
        _frozen.RemoveAll(mountPoints.Contains);
        var problems = await Task.WhenAll(mountPoints.Select(ThawOneAsync));
        return problems.FirstOrDefault(problem => problem is not null);
    }

    private async Task<string?> ThawOneAsync(string mountPoint)
    {
        // Refused if anyone has asked for the thaw before, which the thaw itself would report as held.
        var earlier = await TryAsync(async () =>
        {
            await leash.KeepFrozenAsync(units[mountPoint], CancellationToken.None);
            return null;
        });
        var problem = await TryAsync(async () =>
            await leash.ThawAsync(units[mountPoint], CancellationToken.None) is { Held: false } ended
                ? $"{mountPoint} was thawed early, because {ended.Reason}"
                : null
        );
        return earlier ?? problem;
    }

    private static async Task<string?> TryAsync(Func<Task<string?>> request)
    {
        try
        {
            return await request();
        }
        catch (LeashRefusedException refused)
        {
            return refused.Message.TrimEnd('.');
        }
    }
}
